package dev.quorumgate.scrape;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import dev.quorumgate.exposition.ByteBuilder;
import dev.quorumgate.exposition.write.TextDialect;
import dev.quorumgate.groups.Batch;
import dev.quorumgate.groups.Command;
import dev.quorumgate.groups.Groups;
import dev.quorumgate.groups.TestPushes;
import dev.quorumgate.model.MetricType;
import dev.quorumgate.model.PushedFamily;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.zip.Deflater;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: many scrapes of a state that has just changed do not multiply the memory. Method: all of them render the same leaves
 * at the same time.
 */
class RenderedLeafTest {
    private static final int SCRAPES = 8;

    @Test
    void rendersEachFormatOnceForConcurrentScrapes() throws Exception {
        List<Function<RenderedLeaf, Object>> forms = List.of(
                leaf -> leaf.text(TextDialect.PROMETHEUS, new ByteBuilder(16)).forms(),
                leaf -> leaf.text(TextDialect.OPENMETRICS, new ByteBuilder(16)).forms(),
                leaf -> leaf.protobuf(MetricType.GAUGE).forms(),
                RenderedLeafTest::compressed);
        for (Function<RenderedLeaf, Object> form : forms) {
            Groups view = manyGroups();
            List<Object> made =
                    askedAtOnce(() -> leaves(view, "m").stream().map(form).toList());

            List<Object> kept = leaves(view, "m").stream().map(form).toList();
            assertThat(made).containsOnly(kept); // these objects are equal only to themselves
        }
    }

    @Test
    void rendersOnlyTheLeafOfAGroupWithNewValues() {
        Groups before = manyGroups();
        List<ChunkForms> values = texts(before, "m");
        List<ChunkForms> failures = texts(before, "push_failure_time_seconds");

        Groups after = before.apply(new Batch(2, 2, List.of(push(7, -1)))).next();

        assertThat(texts(after, "m")).filteredOn(each -> !values.contains(each)).hasSize(1);
        assertThat(texts(after, "push_failure_time_seconds")).isEqualTo(failures);
    }

    /** A group with many families stores them in another way. */
    @ParameterizedTest(name = "{0} other families")
    @ValueSource(ints = {0, 100})
    void overlappingScrapesOfTwoViewsEachShowTheirOwnValues(int others) {
        PushedFamily[] families = IntStream.range(0, others)
                .mapToObj(i -> TestPushes.described("other" + i, "", TestPushes.metric(0)))
                .toArray(PushedFamily[]::new);
        Groups before = Groups.EMPTY
                .apply(new Batch(1, 1, List.of(TestPushes.put(TestPushes.key("j0"), families), push(0, 1))))
                .next();
        Groups after = before.apply(new Batch(2, 1, List.of(push(0, 2)))).next();

        RenderedLeaf earlier = leaves(before, "m").get(0);
        RenderedLeaf later = leaves(after, "m").get(0);

        assertShows(later, after);
        assertShows(earlier, before);
        assertShows(leaves(before, "m").get(0), before);
        assertShows(leaves(after, "m").get(0), after);
    }

    private static void assertShows(RenderedLeaf leaf, Groups view) {
        Chunk chunk = leaf.protobuf(MetricType.GAUGE);
        try (ZstdCompressCtx compressor = new ZstdCompressCtx()) {
            assertThat(Zstd.decompress(chunk.frame(compressor), chunk.length())) // a form that is kept
                    .isEqualTo(view.family(TestPushes.key("j0"), "m")
                            .orElseThrow()
                            .family()
                            .metrics());
        }
    }

    private static List<ChunkForms> texts(Groups view, String name) {
        return leaves(view, name).stream()
                .map(leaf ->
                        leaf.text(TextDialect.PROMETHEUS, new ByteBuilder(16)).forms())
                .toList();
    }

    private static Object compressed(RenderedLeaf leaf) {
        Deflater deflater = Piece.newDeflater();
        try {
            return leaf.text(TextDialect.PROMETHEUS, new ByteBuilder(16)).piece(Piece.NO_CONTEXT, deflater);
        } finally {
            deflater.end();
        }
    }

    private static Groups manyGroups() {
        List<Command> pushes = new ArrayList<>();
        for (int i = 0; i < 5000; i++) {
            pushes.add(push(i, i));
        }
        return Groups.EMPTY.apply(new Batch(1, 1, pushes)).next();
    }

    private static Command push(int job, int value) {
        return TestPushes.post(TestPushes.key("j" + job), TestPushes.described("m", "", TestPushes.metric(value)));
    }

    private static List<RenderedLeaf> leaves(Groups view, String name) {
        return RenderedLeaf.of(view, Objects.requireNonNull(view.byName().get(name)));
    }

    private static List<Object> askedAtOnce(Callable<Object> question) throws Exception {
        CyclicBarrier together = new CyclicBarrier(SCRAPES);
        ExecutorService scrapes = Executors.newFixedThreadPool(SCRAPES);
        try {
            List<Future<Object>> answers = scrapes.invokeAll(Collections.nCopies(SCRAPES, () -> {
                together.await();
                return question.call();
            }));
            List<Object> made = new ArrayList<>();
            for (Future<Object> answer : answers) {
                made.add(answer.get());
            }
            return made;
        } finally {
            scrapes.shutdown();
        }
    }
}

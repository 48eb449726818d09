package dev.quorumgate.scrape;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.exposition.ByteBuilder;
import dev.quorumgate.exposition.write.TextDialect;
import dev.quorumgate.groups.Batch;
import dev.quorumgate.groups.Command;
import dev.quorumgate.groups.GroupFamily;
import dev.quorumgate.groups.Groups;
import dev.quorumgate.groups.TestPushes;
import dev.quorumgate.model.GroupingKey;
import dev.quorumgate.model.MetricType;
import dev.quorumgate.tree.Leaf;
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
import java.util.zip.Deflater;
import org.junit.jupiter.api.Test;

/**
 * Goal: many scrapes of a state that has just changed do not multiply the memory. Method: all of them render the same leaves
 * at the same time.
 */
class RenderedLeafTest {
    private static final int SCRAPES = 8;

    @Test
    void rendersEachFormatOnceForConcurrentScrapes() throws Exception {
        List<Function<RenderedLeaf, Object>> forms = List.of(
                leaf -> leaf.text(TextDialect.PROMETHEUS, new ByteBuilder(16)),
                leaf -> leaf.text(TextDialect.OPENMETRICS, new ByteBuilder(16)),
                leaf -> leaf.protobuf(MetricType.GAUGE),
                RenderedLeafTest::compressed);
        for (Function<RenderedLeaf, Object> form : forms) {
            for (Leaf<GroupingKey, GroupFamily> leaf : manyLeaves()) {
                assertThat(askedAtOnce(() -> form.apply(RenderedLeaf.of(leaf))))
                        .allSatisfy(made -> assertThat(made).isSameAs(form.apply(RenderedLeaf.of(leaf))));
            }
        }
    }

    private static Object compressed(RenderedLeaf leaf) {
        Deflater deflater = Piece.newDeflater();
        try {
            return leaf.text(TextDialect.PROMETHEUS, new ByteBuilder(16)).piece(Piece.NO_CONTEXT, deflater);
        } finally {
            deflater.end();
        }
    }

    private static List<Leaf<GroupingKey, GroupFamily>> manyLeaves() {
        List<Command> pushes = new ArrayList<>();
        for (int i = 0; i < 5000; i++) {
            pushes.add(TestPushes.post(TestPushes.key("j" + i), TestPushes.described("m", "", TestPushes.metric(i))));
        }
        Groups groups = Groups.EMPTY.apply(new Batch(1, 1, pushes)).next();
        List<Leaf<GroupingKey, GroupFamily>> leaves = new ArrayList<>();
        Objects.requireNonNull(groups.byName().get("m"))
                .exposed()
                .get(0)
                .byKey()
                .forEach(leaves::add);
        return leaves;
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

package dev.quorumgate.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.TestStateViews;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.rocks.GroupStore;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that totals match a reference model across pushes, deletions, restores, expiry and restarts. Uses seeded random
 * operations with a real store and codec.
 */
@Tag("slow")
class TotalsModelTest {
    private static final GroupingKey KEY = TestPushes.key("a");
    private static final int EXPIRY_SECONDS = 10;

    /** The expected sample values of one series, keyed by sample name and labels. */
    private record Total(Map<String, Long> samples, long pushedAt) {
        Total plus(Total later) {
            Map<String, Long> sum = new TreeMap<>(samples);
            later.samples.forEach((sample, value) -> sum.merge(sample, value, Long::sum));
            return new Total(sum, later.pushedAt);
        }
    }

    @TempDir
    Path directory;

    private final TotalsReplica totals = new TotalsReplica();
    private final Map<String, Total> model = new TreeMap<>();
    private final NavigableMap<Long, Map<String, Total>> trash = new TreeMap<>();
    private long now;

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3})
    void totalsMatchReferenceModel(int seed) throws IOException {
        Random random = new Random(seed);
        boolean expires = seed % 3 != 0;
        totals.setRule("aggregate: true, drop_labels: session" + (expires ? ", expire_series_after: 10s" : ""));
        for (int round = 0; round < 3; round++) {
            try (GroupStore store = GroupStore.open(directory.resolve("live"), "c")) {
                StateView loaded = store.load().view();
                if (round > 0) {
                    assertThat(TestStateViews.dump(loaded)).isEqualTo(TestStateViews.dump(totals.replica.view()));
                    totals.replica.setView(loaded);
                }
                for (int step = 0; step < 60; step++) {
                    runRandomAction(random, expires, seed % 2 == 0 ? 3 : 150);
                    assertThat(totals.samples())
                            .as("step %d", step)
                            .hasSameElementsAs(expectedSamples())
                            .doesNotHaveDuplicates();
                    if (random.nextInt(4) == 0) {
                        store.write(totals.replica.view());
                    }
                }
                store.checkpoint(totals.replica.view(), 1, directory.resolve("snapshot" + round));
            }
            WorkingCopy.create(Optional.of(directory.resolve("snapshot" + round)), directory.resolve("live"));
        }
        assertThat(replayLog().position()).isEqualTo(totals.replica.view().position());
    }

    private void runRandomAction(Random random, boolean expires, int labelValueCount) {
        switch (random.nextInt(10)) {
            case 0 ->
                delete(
                        random.nextBoolean() ? "c_total" : "h",
                        random.nextInt(4) == 0 ? "" : "a=\"" + random.nextInt(3));
            case 1 -> restore(random.nextBoolean() ? trash.pollFirstEntry() : trash.pollLastEntry());
            case 2, 3 -> {
                int seconds = random.nextInt(6);
                totals.advanceSeconds(seconds);
                now += seconds;
                model.values().removeIf(total -> expires && now - total.pushedAt > EXPIRY_SECONDS);
            }
            default -> push(random, labelValueCount);
        }
    }

    private void push(Random random, int labelValueCount) {
        boolean isInvalid = random.nextInt(8) == 0;
        List<String> lines = new ArrayList<>(random.nextBoolean() ? List.of("# TYPE h histogram") : List.of());
        List<Map.Entry<String, Total>> added = new ArrayList<>();
        for (int i = 1 + random.nextInt(random.nextBoolean() ? 2 : 40); i > 0; i--) {
            String keptLabels = "a=\"" + random.nextInt(labelValueCount) + "\"";
            String sentLabels = keptLabels + ",session=\"" + i + "\"" + (random.nextBoolean() ? ",code=\"\"" : "");
            long value = random.nextInt(5);
            String name = random.nextBoolean() || (isInvalid && i == 1) ? "h" : "c_total";
            Map<String, Long> samples = new TreeMap<>();
            Map<String, Long> templates = name.equals("h")
                    ? new TreeMap<>(Map.of(
                            "h_bucket{#,le=\"1\"}",
                            isInvalid ? value + 2 : value,
                            "h_bucket{#,le=\"+Inf\"}",
                            value + 1,
                            "h_count{#}",
                            value + 1,
                            "h_sum{#}",
                            3L))
                    : Map.of("c_total{#}", value);
            templates.forEach((template, number) -> {
                samples.put(template.replace("#", keptLabels), number);
                if (!template.startsWith("h_count") || random.nextBoolean()) {
                    lines.add(template.replace("#", sentLabels) + " " + number);
                }
            });
            added.add(Map.entry(name + keptLabels, new Total(samples, now)));
        }
        GroupingKey sender = random.nextBoolean() ? KEY : TestPushes.key("a", "zone", "");

        assertThat(totals.push(sender, String.join(";", lines)))
                .isInstanceOf(isInvalid ? Outcome.Rejected.class : Outcome.Accepted.class);

        if (!isInvalid) {
            added.forEach(series -> model.merge(series.getKey(), series.getValue(), Total::plus));
        }
    }

    private void delete(String name, String labels) {
        Map<String, Total> deleted = new TreeMap<>(model);
        deleted.keySet().removeIf(series -> !series.startsWith(name + labels));
        if (!deleted.isEmpty()) {
            Outcome.SeriesChanged outcome = totals.delete(KEY, name, labels);
            assertThat(outcome.series()).isEqualTo(deleted.size());
            model.keySet().removeAll(deleted.keySet());
            trash.put(outcome.deletionId(), deleted);
        }
    }

    private void restore(Map.@Nullable Entry<Long, Map<String, Total>> deletion) {
        if (deletion != null) {
            totals.restore(KEY, deletion.getKey());
            deletion.getValue()
                    .forEach((series, total) -> model.merge(series, new Total(total.samples, now), Total::plus));
        }
    }

    private List<String> expectedSamples() {
        List<String> lines = new ArrayList<>();
        model.values().forEach(total -> total.samples.forEach((sample, value) -> lines.add(sample + " " + value)));
        return lines;
    }

    /** Applies the log from its beginning, as another node would read it. */
    private StateView replayLog() throws IOException {
        StateView view = StateView.EMPTY;
        for (Batch batch : totals.replica.log()) {
            byte[] entry = CommandCodec.encode(
                    batch.commands().stream().map(CommandCodec::encode).toList());
            List<Command> commands =
                    CommandCodec.decode(batch.index(), ByteBuffer.wrap(entry)).commands();
            view = CommandExecutor.apply(view, new Batch(batch.index(), batch.proposedAtNanos(), commands))
                    .next();
        }
        return view;
    }
}

package dev.quorumgate.state.apply;

import dev.quorumgate.cluster.leader.EmptyLabelMerger;
import dev.quorumgate.cluster.leader.Expirer;
import dev.quorumgate.gateway.scrape.GroupTextWriter;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.SeriesChangeBuilder;
import dev.quorumgate.state.rules.StoreLimits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Wraps a {@link TestReplica} with the leader's background tasks, such as expiry. Pushes and samples are strings in the
 * text format.
 */
final class TotalsReplica {
    final TestReplica replica = new TestReplica();

    private long nanoTime;
    private final Expirer expirer = new Expirer(replica::view, this::append, () -> true, () -> nanoTime);

    /** Replaces the rules with a single rule that applies the given YAML settings to all groups. */
    void setRule(String settings) {
        replica.run(TestRules.set("rules: [{match: '{}', " + settings + "}]"));
        expirer.run();
    }

    /** Returns a POST command for a text format body in which semicolons separate the lines. */
    static Command.Push post(GroupingKey key, String text) {
        Command.Push put = (Command.Push) TestRules.put(key, text.replace(';', '\n') + "\n");
        return new Command.Push(
                key, put.families(), Command.Scope.NAMED_FAMILIES, true, put.limits(), put.source(), put.imported());
    }

    Outcome push(GroupingKey key, String text) {
        return replica.run(post(key, text));
    }

    /** Advances the clock, running the leader's expiry task once per second. */
    void advanceSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nanoTime += Duration.ofSeconds(1).toNanos();
            replica.advanceTime(Duration.ofSeconds(1));
            expirer.run();
        }
    }

    void mergeEmptyLabels() {
        new EmptyLabelMerger(replica::view, this::append, () -> true).run();
    }

    /**
     * Deletes a metric's series whose formatted labels contain {@code labels}, or the whole metric if {@code labels} is
     * empty.
     */
    Outcome.SeriesChanged delete(GroupingKey key, String name, String labels) {
        SeriesChangeBuilder change = new SeriesChangeBuilder(key);
        MetricFamily family = replica.view().family(key, name).orElseThrow().family();
        if (labels.isEmpty()) {
            change.addFamily(family);
        } else {
            change.addMatching(family, metric -> Label.format(metric.labels()).contains(labels));
        }
        return (Outcome.SeriesChanged) replica.run(change.build(Command.SeriesAction.DELETE));
    }

    Outcome restore(GroupingKey key, long deletion) {
        return replica.run(new Command.RestoreSeries(key, deletion, true, StoreLimits.UNLIMITED));
    }

    /** Returns the samples of all groups, without the labels {@code job} and {@code instance=""}. */
    List<String> samples() {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        replica.view().byKey().forEachEntry((key, group) -> {
            try {
                GroupTextWriter.write(group, text);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return text.toString(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.replaceAll("instance=\"\",|job=\"\\w+\",?", "")
                        .replace(",}", "}")
                        .replace("{}", ""))
                .toList();
    }

    private CompletableFuture<Outcome> append(Command command) {
        return CompletableFuture.completedFuture(replica.run(command));
    }
}

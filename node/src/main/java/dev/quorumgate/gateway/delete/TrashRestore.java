package dev.quorumgate.gateway.delete;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.query.RestoreSpikeCheck;
import dev.quorumgate.gateway.query.TrashQuery;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushPolicy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The result of restoring the groups and series that a {@link TrashQuery} matched.
 *
 * @param groupsSuperseded the number of groups that were skipped because newer pushes have completely replaced them
 * @param seriesSkipped the number of series that stay in the trash because restoring them was rejected
 * @param seriesSkipReason the reason for the first rejected series restore, or an empty string if none was rejected
 * @param seriesSuperseded the number of series that were skipped because a newer push has replaced their metric
 * @param warning the warning from {@link RestoreSpikeCheck#formatWarning} about totals that jump, or an empty string
 */
public record TrashRestore(
        Outcome.Restored groups,
        int groupsSuperseded,
        long series,
        long seriesSkipped,
        Reason seriesSkipReason,
        long seriesSuperseded,
        String warning) {
    /**
     * Restores the matched groups and then the matched series, because a series needs its group. Series deletions are
     * undone from newest to oldest.
     *
     * @param append executes a command to completion, including all its steps
     */
    static CompletableFuture<TrashRestore> run(
            TrashQuery.Result matches, PushPolicy rules, Function<Command, CompletableFuture<Outcome>> append) {
        // Earlier deletions exist only once every member can read deletion IDs.
        List<Long> deletionIds = matches.hasEarlier() ? matches.deletionIds() : List.of();
        CompletableFuture<TrashRestore> result = append.apply(
                        new Command.Restore(matches.groupKeys(), deletionIds, rules.checked(), rules.storeLimits()))
                .thenApply(outcome -> fromGroupOutcome(outcome, matches));
        for (TrashQuery.SeriesDeletion deletion : matches.seriesDeletions()) {
            Command command =
                    new Command.RestoreSeries(deletion.group(), deletion.id(), rules.checked(), rules.storeLimits());
            result = result.thenCompose(partial ->
                    append.apply(command).thenApply(outcome -> partial.withSeriesOutcome(deletion, outcome)));
        }
        return result;
    }

    /** Returns a copy with the function applied to both reasons and the warning. */
    TrashRestore withMessages(UnaryOperator<Reason> change) {
        return new TrashRestore(
                new Outcome.Restored(groups.groups(), groups.skipped(), change.apply(groups.reason())),
                groupsSuperseded,
                series,
                seriesSkipped,
                change.apply(seriesSkipReason),
                seriesSuperseded,
                change.apply(Reason.ofInput(warning, "")).text());
    }

    private static TrashRestore fromGroupOutcome(Outcome outcome, TrashQuery.Result matches) {
        if (outcome instanceof Outcome.Rejected rejected) {
            throw RequestException.of(rejected);
        }
        return new TrashRestore(
                (Outcome.Restored) outcome,
                matches.replacedCount(),
                0,
                0,
                Reason.NONE,
                0,
                matches.spikeCheck().formatWarning());
    }

    private TrashRestore withSeriesOutcome(TrashQuery.SeriesDeletion deletion, Outcome outcome) {
        if (outcome instanceof Outcome.PartiallyApplied stopped) {
            Outcome.SeriesChanged restored = stopped.partialOutcome();
            return withSeriesOutcome(deletion, restored)
                    .withSkippedSeries(
                            deletion, deletion.series() - restored.series() - restored.lost(), stopped.refusal());
        }
        if (outcome instanceof Outcome.Rejected rejected) {
            return withSkippedSeries(deletion, deletion.series(), rejected);
        }
        Outcome.SeriesChanged changed = (Outcome.SeriesChanged) outcome;
        return new TrashRestore(
                groups,
                groupsSuperseded,
                series + changed.series(),
                seriesSkipped,
                seriesSkipReason,
                seriesSuperseded + changed.lost(),
                warning);
    }

    private TrashRestore withSkippedSeries(TrashQuery.SeriesDeletion deletion, long count, Outcome.Rejected refusal) {
        Reason reason = Reason.of("deletion %s in %s: %s", deletion.id(), deletion.group(), refusal.reason());
        return new TrashRestore(
                groups,
                groupsSuperseded,
                series,
                seriesSkipped + count,
                seriesSkipped > 0 ? seriesSkipReason : reason,
                seriesSuperseded,
                warning);
    }
}

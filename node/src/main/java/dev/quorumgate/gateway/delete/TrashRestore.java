package dev.quorumgate.gateway.delete;

import dev.quorumgate.gateway.query.RestoreSpikeCheck;
import dev.quorumgate.gateway.query.TrashQuery;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushRules;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The result of restoring the groups and series that a {@link TrashQuery} matched.
 *
 * @param pushedAgain the number of groups that were skipped because newer pushes have completely replaced them
 * @param seriesSkipped the number of series that stay in the trash because restoring them was rejected
 * @param seriesReason the reason for the first rejected series restore, or an empty string if none was rejected
 * @param seriesPushedAgain the number of series that were skipped because a newer push has replaced their metric
 * @param warning the warning from {@link RestoreSpikeCheck#warning} about totals that jump, or an empty string
 */
public record TrashRestore(
        Outcome.Restored groups,
        int pushedAgain,
        long series,
        long seriesSkipped,
        String seriesReason,
        long seriesPushedAgain,
        String warning) {
    /**
     * Restores the matched groups and then the matched series, because a series needs its group. Series deletions are
     * undone from newest to oldest.
     *
     * @param append executes a command to completion, including all its steps
     */
    static CompletableFuture<TrashRestore> run(
            TrashQuery.Found found, PushRules rules, Function<Command, CompletableFuture<Outcome>> append) {
        CompletableFuture<TrashRestore> result =
                append.apply(Command.Restore.of(found.groups(), rules)).thenApply(outcome -> ofGroups(outcome, found));
        for (TrashQuery.SeriesDeletion deletion : found.seriesDeletions()) {
            Command command =
                    new Command.RestoreSeries(deletion.group(), deletion.id(), rules.checked(), rules.store());
            result = result.thenCompose(
                    soFar -> append.apply(command).thenApply(outcome -> soFar.plus(deletion, outcome)));
        }
        return result;
    }

    private static TrashRestore ofGroups(Outcome outcome, TrashQuery.Found found) {
        if (outcome instanceof Outcome.Rejected rejected) {
            throw RequestException.of(rejected);
        }
        return new TrashRestore(
                (Outcome.Restored) outcome,
                found.pushedAgain(),
                0,
                0,
                "",
                0,
                found.jumps().warning());
    }

    private TrashRestore plus(TrashQuery.SeriesDeletion deletion, Outcome outcome) {
        if (outcome instanceof Outcome.Stopped stopped) {
            Outcome.SeriesChanged done = stopped.soFar();
            return plus(deletion, done)
                    .skipping(deletion, deletion.series() - done.series() - done.lost(), stopped.refusal());
        }
        if (outcome instanceof Outcome.Rejected rejected) {
            return skipping(deletion, deletion.series(), rejected);
        }
        Outcome.SeriesChanged changed = (Outcome.SeriesChanged) outcome;
        return new TrashRestore(
                groups,
                pushedAgain,
                series + changed.series(),
                seriesSkipped,
                seriesReason,
                seriesPushedAgain + changed.lost(),
                warning);
    }

    private TrashRestore skipping(TrashQuery.SeriesDeletion deletion, long count, Outcome.Rejected refusal) {
        String reason = "deletion " + deletion.id() + " in " + deletion.group() + ": " + refusal.reason();
        return new TrashRestore(
                groups,
                pushedAgain,
                series,
                seriesSkipped + count,
                seriesSkipped > 0 ? seriesReason : reason,
                seriesPushedAgain,
                warning);
    }
}

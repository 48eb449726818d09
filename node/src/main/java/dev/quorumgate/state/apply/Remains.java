package dev.quorumgate.state.apply;

import dev.quorumgate.state.runs.Ledger;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.Runs;
import dev.quorumgate.state.runs.StatedSettings;
import dev.quorumgate.state.view.Group;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What an undo has to bring back under one key. The trash holds only groups, so the other parts are packed into values that no stored group
 * has. That belongs to the format of the log. A group that an earlier format has deleted unpacks as itself.
 *
 * @param settingsOfJob those that format 8 has stored for the whole job
 */
record Remains(
        Group group, Place place, Optional<RefusedGroups.Entry> refusal, Optional<Ledger.Description> settingsOfJob) {
    private static final long OF_WHOLE_JOB = -1;

    /** Where the runs were. */
    enum Place {
        STORED(0),
        EXPIRED(-1),
        DELETED(-2),
        NOWHERE(-3);

        /** Replaces the reading of the expiry clock, which only a stored group needs. */
        private final long mark;

        Place(long mark) {
            this.mark = mark;
        }
    }

    Group pack() {
        List<Run> pushes = new ArrayList<>(group.runs().pushes());
        // No other push has a start.
        refusal.ifPresent(
                entry -> pushes.add(marked(entry.refusal(), entry.refusal().timeNanos(), entry.user())));
        return group.toBuilder()
                .runs(runsWith(
                        group.runs(), pushes, settingsOfJob.map(this::stated).or(group.runs()::stated)))
                .renewed(place == Place.STORED ? group.renewedNanos() : place.mark)
                .build();
    }

    /** A group has room for one set of settings. If it has its own, those of the job become a part of them. */
    private StatedSettings stated(Ledger.Description ofJob) {
        return group.runs()
                .stated()
                .map(own -> new StatedSettings(
                        ofJob.settings().followedBy(own.settings()), own.source(), own.sinceNanos(), own.latestNanos()))
                .orElseGet(
                        () -> new StatedSettings(ofJob.settings(), ofJob.source(), ofJob.sinceNanos(), OF_WHOLE_JOB));
    }

    static Remains unpack(Group packed) {
        Runs runs = packed.runs();
        Place place = Stream.of(Place.values())
                .filter(each -> each.mark == packed.renewedNanos())
                .findAny()
                .orElse(Place.STORED);
        Optional<Run> refusal = runs.problem().filter(run -> run.startNanos() != 0);
        Optional<StatedSettings> ofJob = runs.stated().filter(stated -> stated.latestNanos() == OF_WHOLE_JOB);
        List<Run> pushes = runs.pushes().subList(0, runs.pushes().size() - (refusal.isPresent() ? 1 : 0));
        return new Remains(
                packed.toBuilder()
                        .runs(runsWith(runs, pushes, ofJob.isPresent() ? Optional.empty() : runs.stated()))
                        .renewed(place == Place.STORED ? packed.renewedNanos() : 0)
                        .build(),
                place,
                refusal.map(run -> new RefusedGroups.Entry(packed.key(), marked(run, 0, 0), run.id())),
                ofJob.map(stated ->
                        new Ledger.Description(stated.settings(), packed.key(), stated.source(), stated.sinceNanos())));
    }

    private static Run marked(Run run, long startNanos, long id) {
        return new Run(
                run.kind(), run.timeNanos(), startNanos, id, run.value(), run.detail(), run.source(), run.host());
    }

    private static Runs runsWith(Runs runs, List<Run> pushes, Optional<StatedSettings> stated) {
        return new Runs(runs.pings(), pushes, runs.times(), runs.processes(), runs.warnings(), stated);
    }
}

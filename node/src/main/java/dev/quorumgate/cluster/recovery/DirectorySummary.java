package dev.quorumgate.cluster.recovery;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.LogPosition;
import dev.quorumgate.cluster.raft.logfile.OfflineRaftStorage;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.directory.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * A summary of a stopped node's data directory, used to plan a recovery.
 *
 * @param directory the path of the data directory
 * @param identity the node and cluster that own the directory
 * @param term the node's last Raft term, or empty if unknown
 * @param snapshotIndex the log index of the newest snapshot
 * @param lastEntry the position of the last readable log entry
 * @param configuration the cluster membership recorded in this directory
 * @param contents the data that would be stored if all entries were committed
 * @param problems one message for each corrupt or missing item
 * @param faults the commands that are missing from {@code contents} because they cannot be applied
 */
public record DirectorySummary(
        Path directory,
        DataDirectory.Identity identity,
        OptionalLong term,
        OptionalLong snapshotIndex,
        LogPosition lastEntry,
        ClusterConfiguration configuration,
        Contents contents,
        List<String> problems,
        ApplyFaults faults) {
    public DirectorySummary {
        problems = List.copyOf(problems);
    }

    /**
     * The size and hash of the stored state.
     *
     * @param hash the state hash as reported by {@code quorumgate verify} and the {@code Quorumgate-State-Hash} header
     */
    public record Contents(long groups, long series, long hash) {
        /** Returns the series count that is shown to users, which includes only pushed series. */
        public long pushedSeries() {
            return StateView.pushedSeriesCount(series, groups);
        }

        static Contents of(StateView view) {
            return new Contents(
                    view.byKey().size(), view.seriesCount(), view.position().comparableHash());
        }
    }

    /** Reads and summarizes a data directory, which must not be in use. */
    static DirectorySummary of(Path directory, DataDirectory.Identity identity) throws IOException {
        OfflineRaftStorage raft = OfflineRaftStorage.of(directory, identity.clusterId());
        OptionalLong snapshotIndex = raft.snapshots().stream()
                .mapToLong(snapshot -> snapshot.position().index())
                .findFirst();
        OptionalLong term = raft.readTerm();
        LogReplay replay = LogReplay.replayWithReloadCheck(raft, identity.clusterId());
        List<String> problems = new ArrayList<>(describeMissingState(identity, term, replay.lastEntry()));
        long provenIndex = raft.knownAppliedIndex(identity.id());
        if (replay.lastEntry().index() < provenIndex && replay.problems().isEmpty()) {
            problems.add(
                    OfflineRaftStorage.missingTailMessage(replay.lastEntry().index(), provenIndex));
        }
        problems.addAll(replay.problems());
        return new DirectorySummary(
                directory,
                identity,
                term,
                snapshotIndex,
                replay.lastEntry(),
                replay.configuration(),
                Contents.of(replay.state()),
                problems,
                replay.collectFaults());
    }

    /** Returns the reasons why the directory may lack some of its node's votes or data. */
    private static List<String> describeMissingState(
            DataDirectory.Identity identity, OptionalLong term, LogPosition lastEntry) {
        List<String> reasons = new ArrayList<>();
        if (!identity.hasParticipated()) {
            reasons.add(
                    "its node never participated in the cluster with this directory, so the directory has no earlier votes or data");
        }
        if (identity.state() == DataDirectory.Identity.State.REMOVED) {
            reasons.add("its node was removed from the cluster");
        }
        if (term.isEmpty()) {
            reasons.add("the file 'raft-meta' is missing, or does not contain the vote of its node");
        }
        if (lastEntry.equals(LogPosition.START)) {
            reasons.add("there is neither a snapshot nor a log, or this user cannot read them");
        }
        return reasons;
    }
}

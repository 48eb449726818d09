package dev.quorumgate.cluster.recovery;

import dev.quorumgate.cluster.model.Configuration;
import dev.quorumgate.cluster.model.LogPosition;
import dev.quorumgate.cluster.raft.logfile.OfflineLog;
import dev.quorumgate.cluster.raft.logfile.OfflineRaft;
import dev.quorumgate.cluster.raft.ratis.SnapshotFolder;
import dev.quorumgate.common.text.FileFailure;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.view.Groups;
import dev.quorumgate.storage.rocks.CorruptStoreException;
import dev.quorumgate.storage.rocks.GroupStore;
import dev.quorumgate.storage.rocks.NewerFormatException;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The data that a node would have if all entries of its log were committed. It is created like at a start of the node: from the
 * newest usable snapshot and the log after it. The only folder that changes is that of the open database, which each start
 * creates again and which is deleted afterwards.
 */
final class Replay implements Closeable, OfflineLog.Entries {
    private final Path live;
    private final GroupStore store;
    private final List<String> damage;
    private Groups groups;
    private LogPosition last;
    private Configuration configuration;

    private Replay(
            Path live,
            GroupStore store,
            Groups groups,
            LogPosition last,
            Configuration configuration,
            List<String> damage) {
        this.live = live;
        this.store = store;
        this.groups = groups;
        this.last = last;
        this.configuration = configuration;
        this.damage = damage;
    }

    /**
     * Reads all data.
     *
     * @throws IOException if that is impossible, for example because an entry has a newer format, or because a snapshot cannot be
     *     read for another reason than damage; the message has the reason
     */
    static Replay of(OfflineRaft raft, String clusterId) throws IOException {
        Configuration applied = raft.appliedConfiguration().orElse(Configuration.NONE);
        List<String> damage = new ArrayList<>();
        Replay replay = opened(raft, clusterId, applied, damage);
        try {
            raft.log().read(replay.last, replay).ifPresent(damage::add);
            return replay;
        } catch (IOException | RuntimeException e) {
            replay.close();
            throw e;
        }
    }

    private static Replay opened(OfflineRaft raft, String clusterId, Configuration applied, List<String> damage)
            throws IOException {
        for (SnapshotFolder snapshot : raft.snapshots()) {
            Optional<GroupStore> store = Optional.empty();
            try {
                store = Optional.of(open(raft.live(), Optional.of(snapshot.path()), clusterId));
                Groups groups = store.get().load().groups();
                requireIndex(snapshot, groups);
                return new Replay(raft.live(), store.get(), groups, snapshot.at(), applied, damage);
            } catch (CorruptStoreException e) {
                store.ifPresent(GroupStore::close);
                damage.add("snapshot '" + snapshot.path() + "' is unusable: " + e.getMessage());
            } catch (NewerFormatException e) {
                store.ifPresent(GroupStore::close);
                throw e; // an older snapshot would only be a guess about the data of a newer version
            } catch (IOException e) {
                store.ifPresent(GroupStore::close);
                throw new IOException(
                        "cannot read snapshot '" + snapshot.path() + "': " + FileFailure.describe(e)
                                + "; its content is unknown. Solve that problem, or use a copy of the folder; if the"
                                + " snapshot can never be read again, move it away",
                        e);
            }
        }
        GroupStore empty = open(raft.live(), Optional.empty(), clusterId);
        return new Replay(raft.live(), empty, empty.load().groups(), LogPosition.START, applied, damage);
    }

    /** RocksDB treats a folder without its main files as a new and empty store. */
    private static void requireIndex(SnapshotFolder snapshot, Groups groups) throws CorruptStoreException {
        if (groups.position().appliedIndex() != snapshot.at().index()) {
            throw new CorruptStoreException(
                    "it holds index " + groups.position().appliedIndex());
        }
    }

    private static GroupStore open(Path live, Optional<Path> snapshot, String clusterId) throws IOException {
        WorkingCopy.make(snapshot, live);
        return GroupStore.open(live, clusterId);
    }

    /** Returns the data as of {@link #last}. */
    Groups groups() {
        return groups;
    }

    /** Returns the last readable entry. */
    LogPosition last() {
        return last;
    }

    /** Returns the members according to the last entry that has a configuration. */
    Configuration configuration() {
        return configuration;
    }

    /** Returns a sentence for each thing that is damaged or missing. */
    List<String> damage() {
        return List.copyOf(damage);
    }

    /** Writes all data to {@code target}, which must not exist. */
    void checkpoint(Path target) throws IOException {
        store.checkpoint(groups, last.term(), target);
    }

    @Override
    public void batch(LogPosition at, Batch batch) {
        groups = CommandExecutor.apply(groups, batch).next();
        last = at;
    }

    @Override
    public void configuration(LogPosition at, Configuration members) {
        configuration = members.index() > configuration.index() ? members : configuration;
        other(at);
    }

    @Override
    public void other(LogPosition at) {
        groups = groups.at(at.index());
        last = at;
    }

    @Override
    public void close() throws IOException {
        store.close();
        WorkingCopy.delete(live);
    }
}

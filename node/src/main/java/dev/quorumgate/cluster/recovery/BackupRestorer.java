package dev.quorumgate.cluster.recovery;

import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.logfile.RaftStorageInitializer;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.backup.BackupManifest;
import dev.quorumgate.storage.backup.BackupReader;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.DataLayout;
import dev.quorumgate.storage.directory.DurableFile;
import dev.quorumgate.storage.directory.ServeCommandLine;
import dev.quorumgate.storage.rocks.GroupStore;
import dev.quorumgate.storage.rocks.StoreWriter;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Creates a data directory from a backup file, for a member of a new cluster. The new cluster always gets a different
 * ID, so that old and new nodes never accept each other.
 */
public final class BackupRestorer {

    private static final Set<String> MEMBERSHIP = Set.of("cluster.join", "cluster.initial-members");

    private final BackupFile.Verified backup;
    private final boolean keepsRules;
    private final Path storage;
    private final String node;
    private final InitialMembers members;
    private final boolean alone;
    private final boolean beginsAtOnce;
    private final UUID clusterId;

    private BackupRestorer(
            BackupFile.Verified backup,
            boolean keepsRules,
            Path storage,
            String node,
            InitialMembers members,
            boolean alone,
            boolean beginsAtOnce,
            UUID clusterId) {
        this.backup = backup;
        this.keepsRules = keepsRules;
        this.storage = storage;
        this.node = node;
        this.members = members;
        this.alone = alone;
        this.beginsAtOnce = beginsAtOnce;
        this.clusterId = clusterId;
    }

    /**
     * Returns a restorer for a standalone node, which will be started without {@code --cluster.initial-members}.
     *
     * @param self the node, as the only member of its new cluster
     */
    public static BackupRestorer alone(Path file, Path storage, Member self) throws IOException {
        BackupFile.Verified backup = BackupFile.verified(file);
        return new BackupRestorer(
                backup, true, storage, self.name(), new InitialMembers(List.of(self)), true, true, UUID.randomUUID());
    }

    /**
     * Returns a restorer for one member of a new cluster, whose members must all restore the same file. The cluster ID
     * is derived from the file and the member list, so every member computes the same ID. A single-member cluster gets
     * a random ID, because no peer could detect that the member was restored before.
     *
     * @param node the name of the member that will own the data directory
     */
    public static BackupRestorer among(Path file, Path storage, String node, InitialMembers members)
            throws IOException {
        BackupFile.Verified backup = BackupFile.verified(file);
        String name = "quorumgate restored " + backup.facts().sha256() + " " + members.canonical();
        UUID clusterId = members.all().size() == 1
                ? UUID.randomUUID()
                : UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
        return new BackupRestorer(backup, true, storage, node, members, false, false, clusterId);
    }

    /**
     * Returns a copy whose node, if it is the only member, starts without waiting even though its flags may still list
     * the old members. Use this only if the old members are known to be lost: otherwise two clusters would accept
     * pushes.
     */
    public BackupRestorer ofTheOnlySurvivor() {
        return new BackupRestorer(
                backup, keepsRules, storage, node, members, alone, members.all().size() == 1, clusterId);
    }

    /**
     * Returns a copy that omits the backup's rules. The cluster ID changes, because a member that restored the rules
     * would have a different state at the same log index.
     */
    public BackupRestorer withoutRules() {
        UUID otherId = UUID.nameUUIDFromBytes((clusterId + " without rules").getBytes(StandardCharsets.UTF_8));
        return new BackupRestorer(backup, false, storage, node, members, alone, beginsAtOnce, otherId);
    }

    /** Returns the rules that the new cluster will start with. */
    public Rules rules() {
        return keepsRules ? backup.rules() : Rules.NONE;
    }

    /** Returns the name of the node that will own the restored data directory. */
    public String node() {
        return node;
    }

    /** Returns all members of the new cluster. */
    public InitialMembers members() {
        return members;
    }

    /** Returns the path of the data directory to create. */
    public Path storage() {
        return storage;
    }

    /**
     * Returns the command line that starts the restored node.
     *
     * @param before the command line that supplies all flags other than membership, node ID and storage path
     */
    public ServeCommandLine startLine(ServeCommandLine before) {
        ServeCommandLine line = before.without(MEMBERSHIP)
                .with("storage.path", storage.toString())
                .with("cluster.node-id", node);
        return alone ? line : line.with("cluster.initial-members", members.canonical());
    }

    public BackupFile.Facts facts() {
        return backup.facts();
    }

    /** Returns the new cluster's ID. */
    public UUID clusterId() {
        return clusterId;
    }

    /**
     * Checks that the target directory is absent or contains no data.
     *
     * @throws RefusedForSafetyException if data would be overwritten
     */
    public void requireFree() throws IOException {
        requireFree(storage);
    }

    private static void requireFree(Path target) throws IOException {
        if (!Files.exists(target)) {
            return;
        }
        List<String> names = DataLayout.namesWithData(target);
        if (!names.isEmpty()) {
            throw new RefusedForSafetyException(
                    "'" + target + "' is not empty, it has " + String.join(", ", names)
                            + "; a backup can only be restored to an empty or a new directory. Use another --storage.path, or stop its node and move its content away");
        }
    }

    /**
     * Creates the data directory. The identity file is written last, so that a node never starts from an incomplete
     * directory.
     *
     * @throws RefusedForSafetyException if data would be overwritten
     */
    public void run() throws IOException {
        DirectoryOwner owner = DirectoryOwner.of(storage);
        makeIn(storage);
        owner.take(storage);
        owner.take(DataLayout.group(storage, clusterId.toString())); // may be behind a symlink to another disk
    }

    /**
     * Restores the backup into the open data directory of a node that has no cluster yet. The directory may contain
     * other files, and an interrupted restore can be retried.
     */
    public void runIn(DataDirectory directory) throws IOException {
        writeLog(directory.path());
        directory.forgetFirstStart();
        directory.mark(identity().used());
    }

    /**
     * Creates the data directory at {@code target}, which is either {@link #storage} or a path that will be renamed to
     * it.
     */
    void makeIn(Path target) throws IOException {
        requireFree(target);
        try (DataDirectory directory = DataDirectory.open(target)) {
            writeLog(target);
            directory.mark(identity().used());
        }
    }

    /**
     * Writes the Raft storage under a temporary name, and renames it when complete. A {@code raft} directory that the
     * operator has created is kept, even after a failure.
     */
    private void writeLog(Path target) throws IOException {
        Path raft = DataLayout.raft(target);
        Path prepared = DataLayout.restoring(target);
        Path unneeded = Files.exists(raft) ? prepared : raft;
        WorkingCopy.delete(prepared);
        try {
            BackupManifest.Position position = facts().manifest().position();
            RaftStorageInitializer.write(
                    prepared,
                    clusterId,
                    members,
                    position.term(),
                    position.index(),
                    snapshot -> writeSnapshot(snapshot, DataLayout.live(prepared)));
            Path group = DataLayout.group(target, clusterId.toString());
            WorkingCopy.delete(group);
            Files.move(DataLayout.group(prepared, clusterId.toString()), group);
            DurableFile.sync(raft);
            DurableFile.sync(target);
            unneeded = prepared;
        } finally {
            WorkingCopy.delete(unneeded);
        }
    }

    private DataDirectory.Identity identity() {
        DataDirectory.Identity restored = DataDirectory.Identity.restored(
                node, clusterId.toString(), UUID.randomUUID().toString(), alone ? "" : members.canonical());
        return beginsAtOnce ? restored.founding() : restored;
    }

    private void writeSnapshot(Path target, Path scratch) throws IOException {
        try {
            try (BackupReader reader = BackupReader.open(Files.newInputStream(backup.file()));
                    StoreWriter store = StoreWriter.open(scratch, clusterId.toString())) {
                while (reader.next()) {
                    store.put(reader.key(), reader.value());
                }
                store.finish(target);
            }
            if (keepsRules) {
                requireReadable(target, scratch);
            } else {
                removeRules(target, scratch);
            }
        } finally {
            WorkingCopy.delete(scratch);
        }
    }

    /** Verifies the written snapshot by loading it as the node will at startup. */
    private void requireReadable(Path snapshot, Path scratch) throws IOException {
        WorkingCopy.make(Optional.of(snapshot), scratch);
        try (GroupStore store = GroupStore.open(scratch, clusterId.toString())) {
            BackupFile.requireAsPromised(facts().manifest(), store.load());
        }
    }

    /** Verifies the written snapshot like {@link #requireReadable}, and rewrites it without the rules. */
    private void removeRules(Path snapshot, Path scratch) throws IOException {
        WorkingCopy.make(Optional.of(snapshot), scratch);
        try (GroupStore store = GroupStore.open(scratch, clusterId.toString())) {
            GroupStore.Content content = store.load();
            BackupFile.requireAsPromised(facts().manifest(), content);
            WorkingCopy.delete(snapshot);
            store.checkpoint(removeRules(content.groups()), content.appliedTerm(), snapshot);
        }
    }

    /**
     * Returns the state without rules. The change goes through the state machine, so that the state hash stays correct.
     * A rule change in progress is completed first, because new rules are not accepted until then.
     */
    private static StateView removeRules(StateView stored) {
        StateView groups = stored;
        while (groups.backlog().rules().isPresent()) {
            Command step = new Command.Resume(groups.backlog().rules().get().id());
            groups = CommandExecutor.tried(groups, step).next();
        }
        if (!groups.rules().document().equals(Rules.NONE)) {
            groups = CommandExecutor.tried(groups, new Command.SetRules(Rules.NONE))
                    .next();
        }
        return groups.at(stored.position().appliedIndex());
    }
}

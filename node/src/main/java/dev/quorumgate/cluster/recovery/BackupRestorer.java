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
 * Creates a data directory from a backup file, for a member of a new cluster. The new cluster never has the id of the old one, so
 * that their nodes do not accept each other.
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
     * Prepares the directory of a node that will be started without {@code --cluster.initial-members}.
     *
     * @param self the node as a member of its new cluster
     */
    public static BackupRestorer alone(Path file, Path storage, Member self) throws IOException {
        BackupFile.Verified backup = BackupFile.verified(file);
        return new BackupRestorer(
                backup, true, storage, self.name(), new InitialMembers(List.of(self)), true, true, UUID.randomUUID());
    }

    /**
     * Prepares the directory of one of several members, which must restore the same file. The id of their cluster is derived from
     * the file and the list, so each of them gets the same one. A single member has no others to ask whether it was restored
     * before, so its cluster gets a new id each time.
     *
     * @param node the name in {@code members} for which the directory is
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
     * The same for the only member of its cluster. Its node starts without waiting, even if its flags still list the old members. Use this
     * only if the old members are known to be lost: otherwise two clusters would accept pushes.
     */
    public BackupRestorer ofTheOnlySurvivor() {
        return new BackupRestorer(
                backup, keepsRules, storage, node, members, alone, members.all().size() == 1, clusterId);
    }

    /**
     * The same without the rules of the backup. The cluster gets another id, because a member that has restored the rules has
     * another state at the same log index.
     */
    public BackupRestorer withoutRules() {
        UUID otherId = UUID.nameUUIDFromBytes((clusterId + " without rules").getBytes(StandardCharsets.UTF_8));
        return new BackupRestorer(backup, false, storage, node, members, alone, beginsAtOnce, otherId);
    }

    /** Returns the rules that the new cluster has. */
    public Rules rules() {
        return keepsRules ? backup.rules() : Rules.NONE;
    }

    /** Returns the name of the node for which the directory is. */
    public String node() {
        return node;
    }

    /** Returns all members of the new cluster. */
    public InitialMembers members() {
        return members;
    }

    /** Returns the path of the directory. */
    public Path storage() {
        return storage;
    }

    /**
     * Returns the command that starts the node.
     *
     * @param before the other flags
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

    /** Returns the id of the new cluster. */
    public UUID clusterId() {
        return clusterId;
    }

    /**
     * Checks that no data would be overwritten.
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
     * Creates the directory. Its mark of identity is written last, so a node does not start with an incomplete directory.
     *
     * @throws RefusedForSafetyException if data would be overwritten
     */
    public void run() throws IOException {
        DirectoryOwner owner = DirectoryOwner.of(storage);
        makeIn(storage);
        owner.take(storage);
        owner.take(DataLayout.group(storage, clusterId.toString())); // it may be behind a link to another disk
    }

    /** Fills the open directory of a node that has no cluster yet. Other files may be in it, and an interrupted run can be repeated. */
    public void runIn(DataDirectory directory) throws IOException {
        writeLog(directory.path());
        directory.forgetFirstStart();
        directory.mark(identity().used());
    }

    /** Creates the same directory at another path, from which it will be renamed to {@link #storage}. */
    void makeIn(Path target) throws IOException {
        requireFree(target);
        try (DataDirectory directory = DataDirectory.open(target)) {
            writeLog(target);
            directory.mark(identity().used());
        }
    }

    /** The log gets its name only when it is complete. A directory that the operator has made for it stays, also after a failure. */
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

    /** Reads the written data like the node will at its start. */
    private void requireReadable(Path snapshot, Path scratch) throws IOException {
        WorkingCopy.make(Optional.of(snapshot), scratch);
        try (GroupStore store = GroupStore.open(scratch, clusterId.toString())) {
            BackupFile.requireAsPromised(facts().manifest(), store.load());
        }
    }

    /** Checks the written data like {@link #requireReadable}, and writes them again without the rules. */
    private void removeRules(Path snapshot, Path scratch) throws IOException {
        WorkingCopy.make(Optional.of(snapshot), scratch);
        try (GroupStore store = GroupStore.open(scratch, clusterId.toString())) {
            GroupStore.Content content = store.load();
            BackupFile.requireAsPromised(facts().manifest(), content);
            WorkingCopy.delete(snapshot);
            store.checkpoint(removeRules(content.groups()), content.appliedTerm(), snapshot);
        }
    }

    /** The state machine makes the change, so that the hash fits. It accepts new rules only after an unfinished change. */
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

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
 *
 * <p>The directory is created in place, not renamed, because it is often the root of a volume.
 */
public final class BackupRestorer {

    private static final Set<String> MEMBERSHIP_FLAGS = Set.of("cluster.join", "cluster.initial-members");

    private final BackupFile.VerifiedBackup backup;

    /** The rules that replace those of the backup, if any. */
    private final Optional<Rules> otherRules;

    private final Path storagePath;
    private final String nodeName;
    private final InitialMembers members;
    private final boolean isStandalone;
    private final boolean startsImmediately;
    private final UUID clusterId;

    private BackupRestorer(
            BackupFile.VerifiedBackup backup,
            Optional<Rules> otherRules,
            Path storagePath,
            String nodeName,
            InitialMembers members,
            boolean isStandalone,
            boolean startsImmediately,
            UUID clusterId) {
        this.backup = backup;
        this.otherRules = otherRules;
        this.storagePath = storagePath;
        this.nodeName = nodeName;
        this.members = members;
        this.isStandalone = isStandalone;
        this.startsImmediately = startsImmediately;
        this.clusterId = clusterId;
    }

    /**
     * Returns a restorer for a standalone node, which will be started without {@code --cluster.initial-members}.
     *
     * @param self the node, as the only member of its new cluster
     */
    public static BackupRestorer forStandaloneNode(Path file, Path storagePath, Member self) throws IOException {
        BackupFile.VerifiedBackup backup = BackupFile.loadAndVerify(file);
        return new BackupRestorer(
                backup,
                Optional.empty(),
                storagePath,
                self.name(),
                new InitialMembers(List.of(self)),
                true,
                true,
                UUID.randomUUID());
    }

    /**
     * Returns a restorer for one member of a new cluster, whose members must all restore the same file. The cluster ID
     * is derived from the file and the member list, so every member computes the same ID. A single-member cluster gets
     * a random ID, because no peer could detect that the member was restored before.
     *
     * @param nodeName the name of the member that will own the data directory
     */
    public static BackupRestorer forClusterMember(Path file, Path storagePath, String nodeName, InitialMembers members)
            throws IOException {
        BackupFile.VerifiedBackup backup = BackupFile.loadAndVerify(file);
        String name = "quorumgate restored " + backup.metadata().sha256() + " " + members.toCanonicalString();
        UUID clusterId = members.members().size() == 1
                ? UUID.randomUUID()
                : UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
        return new BackupRestorer(backup, Optional.empty(), storagePath, nodeName, members, false, false, clusterId);
    }

    /**
     * Returns a copy whose node, if it is the only member, starts without waiting even though its flags may still list
     * the old members. Use this only if the old members are known to be lost: otherwise two clusters would accept
     * pushes.
     */
    public BackupRestorer asSoleSurvivor() {
        return new BackupRestorer(
                backup,
                otherRules,
                storagePath,
                nodeName,
                members,
                isStandalone,
                members.members().size() == 1,
                clusterId);
    }

    /**
     * Returns a copy that replaces the backup's rules. The cluster ID changes, because a member that restored other
     * rules would have a different state at the same log index.
     */
    public BackupRestorer withRules(Rules rules) {
        UUID otherId = UUID.nameUUIDFromBytes((clusterId + " with " + rules.text()).getBytes(StandardCharsets.UTF_8));
        return new BackupRestorer(
                backup, Optional.of(rules), storagePath, nodeName, members, isStandalone, startsImmediately, otherId);
    }

    /** Returns the rules that the new cluster will start with. */
    public Rules rules() {
        return otherRules.orElse(backup.rules());
    }

    /** Returns the name of the node that will own the restored data directory. */
    public String nodeName() {
        return nodeName;
    }

    /** Returns all members of the new cluster. */
    public InitialMembers members() {
        return members;
    }

    /** Returns the path of the data directory to create. */
    public Path storagePath() {
        return storagePath;
    }

    /**
     * Returns the command line that starts the restored node.
     *
     * @param baseCommand the command line that supplies all flags other than membership, node ID and storage path
     */
    public ServeCommandLine buildServeCommand(ServeCommandLine baseCommand) {
        ServeCommandLine command = baseCommand
                .withoutFlags(MEMBERSHIP_FLAGS)
                .withFlag("storage.path", storagePath.toString())
                .withFlag("cluster.node-id", nodeName);
        return isStandalone ? command : command.withFlag("cluster.initial-members", members.toCanonicalString());
    }

    public BackupFile.Metadata backupMetadata() {
        return backup.metadata();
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
    public void requireEmptyTarget() throws IOException {
        requireEmptyTarget(storagePath);
    }

    private static void requireEmptyTarget(Path target) throws IOException {
        if (!Files.exists(target)) {
            return;
        }
        List<String> names = DataLayout.listDataFileNames(target);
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
        DirectoryOwner owner = DirectoryOwner.of(storagePath);
        createDataDirectory(storagePath);
        owner.chownRecursively(storagePath);
        owner.chownRecursively(DataLayout.raftGroupDirectory(
                storagePath, clusterId.toString())); // may be behind a symlink to another disk
    }

    /**
     * Restores the backup into the open data directory of a node that has no cluster yet. The directory may contain
     * other files, and an interrupted restore can be retried.
     */
    public void restoreInto(DataDirectory directory) throws IOException {
        writeRaftStorage(directory.path());
        directory.clearBootstrapState();
        directory.writeIdentity(newIdentity().withRaftMetadata());
    }

    /**
     * Creates the data directory at {@code target}, which is either {@link #storagePath} or a path that will be renamed
     * to it.
     */
    void createDataDirectory(Path target) throws IOException {
        requireEmptyTarget(target);
        try (DataDirectory directory = DataDirectory.open(target)) {
            writeRaftStorage(target);
            DurableFile.replace(DataLayout.rulesPendingFile(target), new byte[0]);
            directory.writeIdentity(newIdentity().withRaftMetadata());
        }
    }

    /**
     * Writes the Raft storage under a temporary name, and renames it when complete. A {@code raft} directory that the
     * operator has created is kept, even after a failure.
     */
    private void writeRaftStorage(Path target) throws IOException {
        Path raft = DataLayout.raftDirectory(target);
        Path staging = DataLayout.restoreWorkDirectory(target);
        Path toDelete = Files.exists(raft) ? staging : raft;
        WorkingCopy.deleteRecursively(staging);
        try {
            BackupManifest.Position position = backupMetadata().manifest().position();
            RaftStorageInitializer.initializeFromSnapshot(
                    staging,
                    clusterId,
                    members,
                    position.term(),
                    position.index(),
                    snapshot -> writeSnapshot(snapshot, DataLayout.liveStoreDirectory(staging)));
            Path group = DataLayout.raftGroupDirectory(target, clusterId.toString());
            WorkingCopy.deleteRecursively(group);
            Files.move(DataLayout.raftGroupDirectory(staging, clusterId.toString()), group);
            DurableFile.sync(raft);
            DurableFile.sync(target);
            toDelete = staging;
        } finally {
            WorkingCopy.deleteRecursively(toDelete);
        }
    }

    private DataDirectory.Identity newIdentity() {
        DataDirectory.Identity restored = DataDirectory.Identity.forRestore(
                nodeName,
                clusterId.toString(),
                UUID.randomUUID().toString(),
                isStandalone ? "" : members.toCanonicalString());
        return startsImmediately ? restored.asActiveMember() : restored;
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
            if (otherRules.isEmpty()) {
                requireReadable(target, scratch);
            } else {
                replaceRules(target, scratch);
            }
        } finally {
            WorkingCopy.deleteRecursively(scratch);
        }
    }

    /** Verifies the written snapshot by loading it as the node will at startup. */
    private void requireReadable(Path snapshot, Path scratch) throws IOException {
        WorkingCopy.create(Optional.of(snapshot), scratch);
        try (GroupStore store = GroupStore.open(scratch, clusterId.toString())) {
            BackupFile.requireMatchesManifest(backupMetadata().manifest(), store.load());
        }
    }

    /** Verifies the written snapshot like {@link #requireReadable}, and rewrites it with the other rules. */
    private void replaceRules(Path snapshot, Path scratch) throws IOException {
        WorkingCopy.create(Optional.of(snapshot), scratch);
        try (GroupStore store = GroupStore.open(scratch, clusterId.toString())) {
            GroupStore.LoadedState content = store.load();
            BackupFile.requireMatchesManifest(backupMetadata().manifest(), content);
            WorkingCopy.deleteRecursively(snapshot);
            store.checkpoint(replaceRules(content.view()), content.appliedTerm(), snapshot);
        }
    }

    /**
     * Returns the state with the other rules. The change goes through the state machine, so that the state hash stays
     * correct. A rule change in progress is completed first, because new rules are not accepted until then.
     */
    private StateView replaceRules(StateView stored) {
        StateView view = stored;
        while (view.backlog().rules().isPresent()) {
            Command step = new Command.Resume(view.backlog().rules().get().id());
            view = CommandExecutor.dryRun(view, step).next();
        }
        if (!view.rules().document().equals(rules())) {
            view = CommandExecutor.dryRun(view, new Command.SetRules(rules())).next();
        }
        return view.withAppliedIndex(stored.position().appliedIndex());
    }
}

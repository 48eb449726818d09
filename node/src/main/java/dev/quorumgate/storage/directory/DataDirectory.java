package dev.quorumgate.storage.directory;

import dev.quorumgate.common.text.FileFailure;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A node's data directory, which is exclusively locked while open. This class manages the {@code lock},
 * {@code identity}, {@code members} and {@code flags} files. Other classes own the remaining content.
 */
public final class DataDirectory implements Closeable {

    /** Appended to the process ID in the lock file during shutdown. */
    private static final String STOPPING_SUFFIX = " stopping";

    private static final long POLL_MILLIS = 50;

    private final Path path;
    private final FileChannel lock;

    private DataDirectory(Path path, FileChannel lock) {
        this.path = path;
        this.lock = lock;
    }

    /**
     * Opens and locks the directory, creating it if necessary.
     *
     * @throws IOException if the directory is in use or not writable; the message suggests a remedy
     */
    public static DataDirectory open(Path path) throws IOException {
        return openUnlessInUse(path).orElseThrow(() -> directoryInUseError(path));
    }

    /**
     * Opens and locks the directory, waiting up to the timeout if the lock holder is shutting down. During a restart,
     * the new process may start before the old process has exited.
     *
     * @param progress receives one message if this call has to wait
     */
    public static DataDirectory openAfterShutdown(Path path, Duration timeout, Consumer<String> progress)
            throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        Optional<DataDirectory> directory = openUnlessInUse(path);
        if (directory.isEmpty() && isLockHolderStopping(path)) {
            progress.accept("waiting for process " + readLockHolderPid(path) + " to stop; it uses data directory '"
                    + path + "'");
        }
        while (directory.isEmpty()
                && isLockHolderStopping(path)
                && System.nanoTime() - startNanos < timeout.toNanos()) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            directory = openUnlessInUse(path);
        }
        return directory.orElseThrow(() -> directoryInUseError(path));
    }

    /**
     * Opens the directory like {@link #openAfterShutdown}, but returns empty and creates nothing if no node has ever
     * opened it.
     */
    public static Optional<DataDirectory> openIfUsedBefore(Path path, Duration timeout)
            throws IOException, InterruptedException {
        return Files.exists(DataLayout.lockFile(path))
                ? Optional.of(openAfterShutdown(path, timeout, message -> {}))
                : Optional.empty();
    }

    /**
     * Checks that the current user can create or write to the directory, without creating anything.
     *
     * @return the directory, or its nearest existing ancestor
     */
    public static Path requireWritable(Path path) throws IOException {
        Path existing = path.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!Files.isDirectory(existing)) {
            throw unusableDirectoryError(path, new NotDirectoryException(existing.toString()));
        }
        try {
            existing.getFileSystem().provider().checkAccess(existing, AccessMode.WRITE);
        } catch (IOException e) {
            throw unusableDirectoryError(path, e);
        }
        return existing;
    }

    private static IOException unusableDirectoryError(Path path, IOException cause) {
        if (cause instanceof FileAlreadyExistsException || cause instanceof NotDirectoryException) {
            return new IOException(
                    "data directory '" + path + "' is not a directory; choose another --storage.path", cause);
        }
        if (cause instanceof AccessDeniedException) {
            return new IOException(
                    "data directory '" + path + "' is not writable for user '" + System.getProperty("user.name")
                            + "'; change its owner, or choose another --storage.path",
                    cause);
        }
        String reason = FileFailure.describe(cause);
        return new IOException(
                "cannot use data directory '" + path + "': " + reason + "; choose another --storage.path"
                        + (reason.contains("Read-only")
                                ? ", or under systemd add the directory to ReadWritePaths="
                                : ""),
                cause);
    }

    private static IOException directoryInUseError(Path path) {
        return new IOException("data directory '" + path + "' is in use by process " + readLockHolderPid(path)
                + "; stop it, or give this node its own --storage.path");
    }

    /** Opens and locks the directory like {@link #open}, but returns empty if the directory is in use. */
    public static Optional<DataDirectory> openUnlessInUse(Path path) throws IOException {
        FileChannel channel = openLockFile(path);
        FileLock lock = null;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException e) {
            // This process already holds the lock.
        }
        if (lock == null) {
            channel.close();
            return Optional.empty();
        }
        DataDirectory directory = new DataDirectory(path, channel);
        directory.writeLockFile("");
        return Optional.of(directory);
    }

    /** Records in the lock file that this process is shutting down, so that the next process waits for the lock. */
    public void markStopping() throws IOException {
        writeLockFile(STOPPING_SUFFIX);
    }

    private void writeLockFile(String suffix) throws IOException {
        byte[] content = (ProcessHandle.current().pid() + suffix + "\n").getBytes(StandardCharsets.UTF_8);
        // Other processes read the file without the lock, so it must never be empty.
        lock.write(ByteBuffer.wrap(content), 0);
        lock.truncate(content.length);
    }

    /**
     * Reads a data directory's identity without taking the lock. Returns empty if the identity file is missing or
     * unreadable, or the directory does not belong to a cluster yet.
     */
    public static Optional<Identity> peekIdentity(Path path) {
        Path file = DataLayout.identityFile(path);
        try {
            return Optional.of(NodeIdentityFile.parse(readProperties(file), file))
                    .filter(Identity::hasCluster);
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty(); // startup reports a corrupt file when it opens the directory
        }
    }

    /** Returns the process ID in the directory's lock file, or "(unknown)" if the file is unreadable. */
    public static String readLockHolderPid(Path path) {
        return readLockFile(path).replace(STOPPING_SUFFIX, "");
    }

    private static boolean isLockHolderStopping(Path path) {
        return readLockFile(path).endsWith(STOPPING_SUFFIX);
    }

    private static String readLockFile(Path path) {
        try {
            return Files.readString(DataLayout.lockFile(path)).strip();
        } catch (IOException e) {
            return "(unknown)";
        }
    }

    public Path path() {
        return path;
    }

    /**
     * Reads the identity of the node that owns this directory, or returns empty for a new directory.
     *
     * @throws IOException if there is a Raft log but no identity file, or a member's Raft log is missing
     */
    public Optional<Identity> readIdentity() throws IOException {
        Path file = DataLayout.identityFile(path);
        if (!Files.exists(file)) {
            if (!DataLayout.isLogEmpty(path) && Files.isDirectory(DataLayout.raftDirectory(path))) {
                throw new IOException("data directory '" + path + "' has a log but no file '" + DataLayout.IDENTITY
                        + "'; put that file back, or use an empty directory");
            }
            return Optional.empty();
        }
        Identity identity = NodeIdentityFile.parse(readProperties(file), file);
        if (identity.hasParticipated() && !Files.isDirectory(DataLayout.raftDirectory(path))) {
            throw new IOException("data directory '" + path + "' of node '" + identity.node() + "' has lost its log ('"
                    + DataLayout.RAFT + "'); put it back, or remove the member and use an empty directory");
        }
        return Optional.of(identity);
    }

    /**
     * Writes the identity file, and creates the Raft directory if the node has become a member. Otherwise, a startup
     * that fails before Ratis creates the Raft directory would look like a lost log.
     */
    public void writeIdentity(Identity identity) throws IOException {
        if (identity.hasParticipated()) {
            Files.createDirectories(DataLayout.raftDirectory(path));
        }
        writeProperties(
                DataLayout.identityFile(path),
                "Whom this data folder belongs to. Do not edit or copy it, and keep it with the folder.",
                NodeIdentityFile.toProperties(identity));
    }

    /** Discards the member list and the pending takeover left by an incomplete bootstrap. */
    public void clearBootstrapState() throws IOException {
        Files.deleteIfExists(DataLayout.membersFile(path));
        new TakeoverMarkerFile(path).markSkipped();
    }

    /** Returns the recorded data directory IDs (incarnations) of the other members, by member name. */
    public Map<String, String> readMemberDirectoryIds() throws IOException {
        Path file = DataLayout.membersFile(path);
        return Files.exists(file) ? readProperties(file) : Map.of();
    }

    /** Durably records another member's data directory ID (incarnation). */
    public void recordMemberDirectoryId(String name, String incarnation) throws IOException {
        Map<String, String> directoryIds = new TreeMap<>(readMemberDirectoryIds());
        if (!incarnation.equals(directoryIds.put(name, incarnation))) {
            writeProperties(
                    DataLayout.membersFile(path),
                    "The data folders that this node knows the other members by.",
                    directoryIds);
        }
    }

    /**
     * Returns the command line of the last startup. The result has no flags if the directory is new or was last used by
     * an older version.
     */
    public ServeCommandLine readLastCommandLine() throws IOException {
        Path file = DataLayout.flagsFile(path);
        return new ServeCommandLine(
                Files.exists(file)
                        ? Files.readAllLines(file).stream()
                                .filter(line -> line.startsWith("--"))
                                .toList()
                        : List.of());
    }

    /** Writes the current startup's flags to the flags file, for operators. */
    public void recordCommandLine(ServeCommandLine commandLine) throws IOException {
        if (!commandLine.equals(readLastCommandLine())) {
            replaceFile(
                    DataLayout.flagsFile(path),
                    "# The flags of the last start, for operators and 'quorumgate recover'. The node does not read this file.\n"
                            + String.join("\n", commandLine.flags()) + "\n");
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }

    private static FileChannel openLockFile(Path path) throws IOException {
        try {
            Files.createDirectories(path);
            restrictToOwner(path);
            return FileChannel.open(
                    DataLayout.lockFile(path),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw unusableDirectoryError(path, e);
        }
    }

    /**
     * Restricts the directory to its owner. Leaves it unchanged if it contains other programs' files or has non-default
     * permissions.
     */
    private static void restrictToOwner(Path path) {
        try (Stream<Path> content = Files.list(path)) {
            if (Files.getPosixFilePermissions(path).equals(PosixFilePermissions.fromString("rwxr-xr-x"))
                    && content.allMatch(
                            each -> DataLayout.EXPECTED_ENTRIES.contains(String.valueOf(each.getFileName())))) {
                Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
            }
        } catch (IOException | UnsupportedOperationException e) {
            // Some volumes do not support permissions, but are still usable.
        }
    }

    private static Map<String, String> readProperties(Path file) throws IOException {
        Map<String, String> values = new TreeMap<>();
        try (Stream<String> lines = Files.lines(file)) {
            lines.filter(line -> !line.isBlank() && !line.startsWith("#")).forEach(line -> {
                int separator = line.indexOf('=');
                values.put(line.substring(0, Math.max(0, separator)), line.substring(separator + 1));
            });
        }
        return values;
    }

    private static void writeProperties(Path file, String comment, Map<String, String> values) throws IOException {
        StringBuilder text = new StringBuilder("# " + comment + "\n");
        values.forEach(
                (name, value) -> text.append(name).append('=').append(value).append('\n'));
        replaceFile(file, text.toString());
    }

    private static void replaceFile(Path file, String text) throws IOException {
        DurableFile.replace(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * The content of the identity file: which node and cluster own a data directory.
     *
     * @param node the node name
     * @param clusterId the cluster ID, or empty while a joining node does not know it
     * @param incarnation the directory's random ID; a wiped directory gets a new ID
     * @param initialMembers the member list that the cluster was bootstrapped with, in canonical form; empty for a
     *     cluster that started as a single node, and for a node that joined later
     * @param hasParticipated true if the node has participated in the cluster with this directory
     * @param hasRaftMetadata true if the Raft term and vote have been written to this directory, and must therefore be
     *     present. Older versions omit this value
     * @param id the node's Raft peer ID
     * @param previousId the node's peer ID before an address change, kept until the node is added at its new address
     * @param removalReason when and by which node this member was removed; present only in {@code State.REMOVED}
     * @param announcedAddress the address at which a joining node waits to be added
     */
    public record Identity(
            String node,
            String clusterId,
            String incarnation,
            String initialMembers,
            boolean hasParticipated,
            boolean hasRaftMetadata,
            Origin origin,
            State state,
            NodeId id,
            Optional<NodeId> previousId,
            Optional<String> removalReason,
            Optional<String> announcedAddress) {

        /** How a data directory was created. */
        public enum Origin {
            /** Created by bootstrapping a cluster or a single node. */
            FOUNDED,
            /** Created by starting a node with {@code --cluster.join}. */
            JOINED,
            /** Created by restoring a backup. */
            RESTORED
        }

        /** The membership state of the node that owns the directory. */
        public enum State {
            MEMBER,
            /** The node is waiting to be added to the cluster, for the first time or at a new address. */
            JOINING,
            /** The node was removed from the cluster. */
            REMOVED
        }

        /** Creates the identity of one of a cluster's initial members. */
        public Identity(
                String node, String clusterId, String incarnation, String initialMembers, boolean hasParticipated) {
            this(
                    node,
                    clusterId,
                    incarnation,
                    initialMembers,
                    hasParticipated,
                    false,
                    Origin.FOUNDED,
                    State.MEMBER,
                    NodeId.of(node),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
        }

        /** Returns the identity for a new directory whose node will bootstrap a cluster. */
        public static Identity forBootstrap(String node, String clusterId, String incarnation, String initialMembers) {
            return new Identity(node, clusterId, incarnation, initialMembers, false);
        }

        /**
         * Returns the identity for a directory that was restored from a backup. The node bootstraps a cluster with the
         * other restored nodes.
         */
        public static Identity forRestore(String node, String clusterId, String incarnation, String initialMembers) {
            Identity initial = forBootstrap(node, clusterId, incarnation, initialMembers);
            return initial.withMembership(Origin.RESTORED, State.MEMBER, initial.id, Optional.empty());
        }

        /** Returns the identity for an empty directory whose node joins a running cluster. */
        public static Identity forJoin(String node, String incarnation, NodeId id, String announcedAddress) {
            return new Identity(node, "", incarnation, "", false)
                    .withMembership(Origin.JOINED, State.JOINING, id, Optional.empty())
                    .withAnnouncedAddress(announcedAddress);
        }

        /**
         * Returns the ID by which nodes recognize each other before their cluster exists. The ID is derived from the
         * member list, or from the backup that the nodes were restored from.
         */
        public String handshakeId() {
            return origin == Origin.FOUNDED && !initialMembers.isEmpty()
                    ? BootstrapIds.deriveHandshakeId(initialMembers)
                    : clusterId;
        }

        /** Returns a copy which records that the directory contains the Raft term and vote. */
        public Identity withRaftMetadata() {
            return copy(
                    clusterId, hasParticipated, true, origin, state, id, previousId, removalReason, announcedAddress);
        }

        /** Returns a copy which records that the node participates in the cluster as a member. */
        public Identity asActiveMember() {
            return copy(
                    clusterId,
                    true,
                    hasRaftMetadata,
                    origin,
                    State.MEMBER,
                    id,
                    Optional.empty(),
                    removalReason,
                    Optional.empty());
        }

        public Identity withClusterId(String newClusterId) {
            return copy(
                    newClusterId,
                    hasParticipated,
                    hasRaftMetadata,
                    origin,
                    state,
                    id,
                    previousId,
                    removalReason,
                    announcedAddress);
        }

        /**
         * Returns a copy for a member that rejoins under a new peer ID after an address change. The copy retains the
         * previous ID.
         */
        public Identity withAddressChange(NodeId newId, String address) {
            return withMembership(origin, State.JOINING, newId, Optional.of(previousId.orElse(id)))
                    .withAnnouncedAddress(address);
        }

        /**
         * Returns a copy with a new peer ID and address for a node that is still waiting to join. The leader may still
         * know the old ID and address.
         */
        public Identity withJoinAddress(NodeId newId, String address) {
            return withMembership(origin, state, newId, previousId).withAnnouncedAddress(address);
        }

        private Identity withAnnouncedAddress(String address) {
            return copy(
                    clusterId,
                    hasParticipated,
                    hasRaftMetadata,
                    origin,
                    state,
                    id,
                    previousId,
                    removalReason,
                    Optional.of(address));
        }

        /** Returns a copy which records that the node was removed from the cluster. */
        public Identity asRemovedMember(String reason) {
            return copy(
                    clusterId,
                    hasParticipated,
                    hasRaftMetadata,
                    origin,
                    State.REMOVED,
                    id,
                    previousId,
                    Optional.of(reason),
                    Optional.empty());
        }

        /** Returns whether the cluster was created with only this node. The cluster may have grown since. */
        public boolean wasCreatedAsSingleNode() {
            return origin != Origin.JOINED && !initialMembers.contains(",");
        }

        /**
         * Returns whether the directory is bound to a cluster. An unbound directory can be reused by a startup with
         * different flags.
         */
        public boolean hasCluster() {
            return hasParticipated || hasRaftMetadata || (isJoining() && !clusterId.isEmpty());
        }

        public boolean isJoining() {
            return state == State.JOINING;
        }

        private Identity withMembership(
                Origin newOrigin, State newState, NodeId newId, Optional<NodeId> newPreviousId) {
            return copy(
                    clusterId,
                    hasParticipated,
                    hasRaftMetadata,
                    newOrigin,
                    newState,
                    newId,
                    newPreviousId,
                    removalReason,
                    announcedAddress);
        }

        /**
         * Returns a copy with the given values. The node name, the directory ID and the initial members never change.
         */
        private Identity copy(
                String newClusterId,
                boolean newHasParticipated,
                boolean newHasRaftMetadata,
                Origin newOrigin,
                State newState,
                NodeId newId,
                Optional<NodeId> newPreviousId,
                Optional<String> reason,
                Optional<String> address) {
            return new Identity(
                    node,
                    newClusterId,
                    incarnation,
                    initialMembers,
                    newHasParticipated,
                    newHasRaftMetadata,
                    newOrigin,
                    newState,
                    newId,
                    newPreviousId,
                    reason,
                    address);
        }
    }
}

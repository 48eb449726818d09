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
 * The data directory of a node. It is locked while it is open, and marked with the identity of the node. Other classes own
 * everything in it except the lock, the mark, the list of known members and the flags of the last start.
 */
public final class DataDirectory implements Closeable {

    /** Follows the process id in the lock file. */
    private static final String STOPPING = " stopping";

    private static final long CHECK_MILLIS = 50;

    private final Path path;
    private final FileChannel lock;

    private DataDirectory(Path path, FileChannel lock) {
        this.path = path;
        this.lock = lock;
    }

    /**
     * Opens the directory, and creates it if necessary.
     *
     * @throws IOException if it is in use or not writable; the message says what to do
     */
    public static DataDirectory open(Path path) throws IOException {
        return openUnlessInUse(path).orElseThrow(() -> inUse(path));
    }

    /**
     * Like {@link #open}, but waits while the process that uses the directory is stopping: a restart may begin before the old
     * process has ended.
     *
     * @param progress called once with what it waits for
     */
    public static DataDirectory openAfterStop(Path path, Duration timeout, Consumer<String> progress)
            throws IOException, InterruptedException {
        long begun = System.nanoTime();
        Optional<DataDirectory> directory = openUnlessInUse(path);
        if (directory.isEmpty() && isHolderStopping(path)) {
            progress.accept("waiting for process " + holder(path) + " to stop; it uses data directory '" + path + "'");
        }
        while (directory.isEmpty() && isHolderStopping(path) && System.nanoTime() - begun < timeout.toNanos()) {
            TimeUnit.MILLISECONDS.sleep(CHECK_MILLIS);
            directory = openUnlessInUse(path);
        }
        return directory.orElseThrow(() -> inUse(path));
    }

    /** Like {@link #openAfterStop}, but creates nothing: it is empty for a directory that no node has opened yet. */
    public static Optional<DataDirectory> openIfUsedBefore(Path path, Duration timeout)
            throws IOException, InterruptedException {
        return Files.exists(DataLayout.lock(path))
                ? Optional.of(openAfterStop(path, timeout, waiting -> {}))
                : Optional.empty();
    }

    /**
     * Checks that this user can create the directory or write to it, and creates nothing.
     *
     * @return the directory, or the nearest one above it that exists
     */
    public static Path requireWritable(Path path) throws IOException {
        Path existing = path.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!Files.isDirectory(existing)) {
            throw unusable(path, new NotDirectoryException(existing.toString()));
        }
        try {
            existing.getFileSystem().provider().checkAccess(existing, AccessMode.WRITE);
        } catch (IOException e) {
            throw unusable(path, e);
        }
        return existing;
    }

    private static IOException unusable(Path path, IOException cause) {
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

    private static IOException inUse(Path path) {
        return new IOException("data directory '" + path + "' is in use by process " + holder(path)
                + "; stop it, or give this node its own --storage.path");
    }

    /** As {@link #open}, but empty if the directory is in use. */
    public static Optional<DataDirectory> openUnlessInUse(Path path) throws IOException {
        FileChannel channel = openLock(path);
        FileLock lock = null;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException e) {
            // this process has it open
        }
        if (lock == null) {
            channel.close();
            return Optional.empty();
        }
        DataDirectory directory = new DataDirectory(path, channel);
        directory.sign("");
        return Optional.of(directory);
    }

    /** Records that this process is stopping, so that the next one waits for it. */
    public void markStopping() throws IOException {
        sign(STOPPING);
    }

    private void sign(String state) throws IOException {
        byte[] text = (ProcessHandle.current().pid() + state + "\n").getBytes(StandardCharsets.UTF_8);
        // Others read the file without the lock, so it must never be empty.
        lock.write(ByteBuffer.wrap(text), 0);
        lock.truncate(text.length);
    }

    /** The identity of the member whose data a directory has, without taking the lock. It is empty for a directory without data. */
    public static Optional<Identity> identityIn(Path path) {
        Path file = DataLayout.identity(path);
        try {
            return Optional.of(NodeIdentityFile.parse(readLines(file), file)).filter(Identity::hasCluster);
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty(); // a start reports a damaged file when it opens the directory
        }
    }

    /** The id of the process that uses the directory. */
    public static String holder(Path path) {
        return lockText(path).replace(STOPPING, "");
    }

    private static boolean isHolderStopping(Path path) {
        return lockText(path).endsWith(STOPPING);
    }

    private static String lockText(Path path) {
        try {
            return Files.readString(DataLayout.lock(path)).strip();
        } catch (IOException e) {
            return "(unknown)";
        }
    }

    public Path path() {
        return path;
    }

    /**
     * The node that the directory belongs to; empty for a new directory.
     *
     * @throws IOException if the identity file is missing although there is data, or if the log is missing
     */
    public Optional<Identity> identity() throws IOException {
        Path file = DataLayout.identity(path);
        if (!Files.exists(file)) {
            if (!DataLayout.isLogEmpty(path) && Files.isDirectory(DataLayout.raft(path))) {
                throw new IOException("data directory '" + path + "' has a log but no file '" + DataLayout.IDENTITY
                        + "'; put that file back, or use an empty directory");
            }
            return Optional.empty();
        }
        Identity identity = NodeIdentityFile.parse(readLines(file), file);
        if (identity.founded() && !Files.isDirectory(DataLayout.raft(path))) {
            throw new IOException("data directory '" + path + "' of node '" + identity.node() + "' has lost its log ('"
                    + DataLayout.RAFT + "'); put it back, or remove the member and use an empty directory");
        }
        return Optional.of(identity);
    }

    /**
     * Writes the identity file. A directory whose node takes part also gets a directory for the log. Otherwise a start that fails before Ratis creates its
     * own would look like a lost log.
     */
    public void mark(Identity identity) throws IOException {
        if (identity.founded()) {
            Files.createDirectories(DataLayout.raft(path));
        }
        writeLines(
                DataLayout.identity(path),
                "Whom this data folder belongs to. Do not edit or copy it, and keep it with the folder.",
                NodeIdentityFile.of(identity));
    }

    /** Removes the marks of a first start that has not ended. */
    public void forgetFirstStart() throws IOException {
        Files.deleteIfExists(DataLayout.members(path));
        new TakeoverMarkerFile(path).cancel();
    }

    /** The incarnations of the data directories by which this node knows the other members. */
    public Map<String, String> knownMembers() throws IOException {
        Path file = DataLayout.members(path);
        return Files.exists(file) ? readLines(file) : Map.of();
    }

    /** Stores the incarnation of the data directory of another member. */
    public void rememberMember(String name, String incarnation) throws IOException {
        Map<String, String> known = new TreeMap<>(knownMembers());
        if (!incarnation.equals(known.put(name, incarnation))) {
            writeLines(DataLayout.members(path), "The data folders that this node knows the other members by.", known);
        }
    }

    /** The flags of the last start; empty if the directory is new or was last used by an older version. */
    public ServeCommandLine lastStart() throws IOException {
        Path file = DataLayout.flags(path);
        return new ServeCommandLine(
                Files.exists(file)
                        ? Files.readAllLines(file).stream()
                                .filter(line -> line.startsWith("--"))
                                .toList()
                        : List.of());
    }

    /** Stores the flags of this start, for operators. */
    public void rememberStart(ServeCommandLine start) throws IOException {
        if (!start.equals(lastStart())) {
            replace(
                    DataLayout.flags(path),
                    "# The flags of the last start, for operators and 'quorumgate recover'. The node does not read this file.\n"
                            + String.join("\n", start.flags()) + "\n");
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }

    private static FileChannel openLock(Path path) throws IOException {
        try {
            Files.createDirectories(path);
            makePrivate(path);
            return FileChannel.open(
                    DataLayout.lock(path),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw unusable(path, e);
        }
    }

    /** A directory with files of other programs, or without the default permissions, stays as its owner has set it up. */
    private static void makePrivate(Path path) {
        try (Stream<Path> content = Files.list(path)) {
            if (Files.getPosixFilePermissions(path).equals(PosixFilePermissions.fromString("rwxr-xr-x"))
                    && content.allMatch(each -> DataLayout.OWN_ENTRIES.contains(String.valueOf(each.getFileName())))) {
                Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
            }
        } catch (IOException | UnsupportedOperationException e) {
            // Some volumes have no permissions, and the node can still use them.
        }
    }

    private static Map<String, String> readLines(Path file) throws IOException {
        Map<String, String> values = new TreeMap<>();
        try (Stream<String> lines = Files.lines(file)) {
            lines.filter(line -> !line.isBlank() && !line.startsWith("#")).forEach(line -> {
                int equals = line.indexOf('=');
                values.put(line.substring(0, Math.max(0, equals)), line.substring(equals + 1));
            });
        }
        return values;
    }

    private static void writeLines(Path file, String comment, Map<String, String> values) throws IOException {
        StringBuilder text = new StringBuilder("# " + comment + "\n");
        values.forEach(
                (name, value) -> text.append(name).append('=').append(value).append('\n'));
        replace(file, text.toString());
    }

    private static void replace(Path file, String text) throws IOException {
        DurableFile.replace(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * The node that a data directory belongs to.
     *
     * @param node name of the node
     * @param clusterId id of its cluster; empty while a node that joins does not know it
     * @param incarnation random id of this directory; a directory that was emptied gets another one
     * @param initialMembers the members that the cluster was created with, in canonical form; empty for a cluster that was created with one
     *     node, and for a node that joined
     * @param founded whether the node has taken part with this directory
     * @param isUsed whether the term and the vote of Raft were written to this directory, which then must always have them. Older versions omit
     *     this line
     * @param id id of the node in Raft
     * @param previousId id of the node before it moved to another address, until it is added there
     * @param removedBecause when and by which node it was removed from the cluster; only with {@code State.REMOVED}
     * @param announced address at which the node waits to be added
     */
    public record Identity(
            String node,
            String clusterId,
            String incarnation,
            String initialMembers,
            boolean founded,
            boolean isUsed,
            Origin origin,
            State state,
            NodeId id,
            Optional<NodeId> previousId,
            Optional<String> removedBecause,
            Optional<String> announced) {

        /** The origin of the directory. */
        public enum Origin {
            /** The first start of a cluster, or of a single node. */
            FOUNDED,
            /** A start with {@code --cluster.join}. */
            JOINED,
            /** A backup. */
            RESTORED
        }

        /** Whether its node is a member. */
        public enum State {
            MEMBER,
            /** It waits to be added, for the first time or at another address. */
            JOINING,
            /** It was removed. */
            REMOVED
        }

        /** The identity of a member that a cluster is created with. */
        public Identity(String node, String clusterId, String incarnation, String initialMembers, boolean founded) {
            this(
                    node,
                    clusterId,
                    incarnation,
                    initialMembers,
                    founded,
                    false,
                    Origin.FOUNDED,
                    State.MEMBER,
                    NodeId.of(node),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
        }

        /** The identity of a new directory. */
        public static Identity fresh(String node, String clusterId, String incarnation, String initialMembers) {
            return new Identity(node, clusterId, incarnation, initialMembers, false);
        }

        /** The identity of a directory that was restored from a backup. Its node creates a cluster with the other restored ones. */
        public static Identity restored(String node, String clusterId, String incarnation, String initialMembers) {
            Identity fresh = fresh(node, clusterId, incarnation, initialMembers);
            return fresh.with(Origin.RESTORED, State.MEMBER, fresh.id, Optional.empty());
        }

        /** The identity of an empty directory whose node joins a running cluster. */
        public static Identity joining(String node, String incarnation, NodeId id, String announced) {
            return new Identity(node, "", incarnation, "", false)
                    .with(Origin.JOINED, State.JOINING, id, Optional.empty())
                    .announcing(announced);
        }

        /** The id by which nodes recognize each other before their cluster exists. It follows from the list of members, or from the backup that they were restored from. */
        public String greetingId() {
            return origin == Origin.FOUNDED && !initialMembers.isEmpty()
                    ? BootstrapIds.ofList(initialMembers)
                    : clusterId;
        }

        /** Records that the directory has the term and the vote of Raft. */
        public Identity used() {
            return copy(clusterId, founded, true, origin, state, id, previousId, removedBecause, announced);
        }

        /** Records that the node takes part. */
        public Identity founding() {
            return copy(
                    clusterId,
                    true,
                    isUsed,
                    origin,
                    State.MEMBER,
                    id,
                    Optional.empty(),
                    removedBecause,
                    Optional.empty());
        }

        /** Records which cluster the node joins. */
        public Identity in(String cluster) {
            return copy(cluster, founded, isUsed, origin, state, id, previousId, removedBecause, announced);
        }

        /** Gives a member that has moved a new id and address. */
        public Identity moving(NodeId newId, String address) {
            return with(origin, State.JOINING, newId, Optional.of(previousId.orElse(id)))
                    .announcing(address);
        }

        /** Gives a waiting node a new id and address. The leader may still know the old ones. */
        public Identity waitingElsewhere(NodeId newId, String address) {
            return with(origin, state, newId, previousId).announcing(address);
        }

        private Identity announcing(String address) {
            return copy(
                    clusterId, founded, isUsed, origin, state, id, previousId, removedBecause, Optional.of(address));
        }

        /** Records that the node was removed. */
        public Identity removed(String because) {
            return copy(
                    clusterId,
                    founded,
                    isUsed,
                    origin,
                    State.REMOVED,
                    id,
                    previousId,
                    Optional.of(because),
                    Optional.empty());
        }

        /** Whether the cluster was created with only this node. It may have more members now. */
        public boolean beganAlone() {
            return origin != Origin.JOINED && !initialMembers.contains(",");
        }

        /** Whether the directory is bound to a cluster. Until then, a start with other flags may use it. */
        public boolean hasCluster() {
            return founded || isUsed || (isJoining() && !clusterId.isEmpty());
        }

        public boolean isJoining() {
            return state == State.JOINING;
        }

        private Identity with(Origin newOrigin, State newState, NodeId newId, Optional<NodeId> newPreviousId) {
            return copy(
                    clusterId, founded, isUsed, newOrigin, newState, newId, newPreviousId, removedBecause, announced);
        }

        /** The name of the node, the incarnation of the directory and the initial members never change. */
        private Identity copy(
                String cluster,
                boolean hasFounded,
                boolean hasVote,
                Origin newOrigin,
                State newState,
                NodeId newId,
                Optional<NodeId> newPreviousId,
                Optional<String> because,
                Optional<String> address) {
            return new Identity(
                    node,
                    cluster,
                    incarnation,
                    initialMembers,
                    hasFounded,
                    hasVote,
                    newOrigin,
                    newState,
                    newId,
                    newPreviousId,
                    because,
                    address);
        }
    }
}

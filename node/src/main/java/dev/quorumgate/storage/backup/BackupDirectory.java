package dev.quorumgate.storage.backup;

import com.google.common.hash.Hashing;
import dev.quorumgate.storage.directory.DurableFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Manages one node's scheduled backups in a directory that other nodes may share. Each file name identifies its owner,
 * a data directory, and other owners' files are never changed. The cluster ID cannot identify the owner, because a
 * cluster that is recreated from the same member list can have the same ID. Not thread-safe.
 */
public final class BackupDirectory {
    private static final DateTimeFormatter TIMESTAMP_FORMAT =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssX", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final Path directory;
    private final String owner;

    /**
     * A completed backup file.
     *
     * @param serialNumber a serial number that orders the backups independently of the clock
     * @param isEmpty true if the backup contains no groups
     */
    public record Entry(Path file, Instant takenAt, long serialNumber, boolean isEmpty) {}

    /**
     * Creates a handle for the backups that one data directory owns.
     *
     * @param dataDirectoryId the unique ID of the node's data directory
     */
    public BackupDirectory(Path directory, String node, String dataDirectoryId) {
        this.directory = directory;
        this.owner = node + "-"
                + Hashing.sha256()
                        .hashString(dataDirectoryId, StandardCharsets.UTF_8)
                        .toString()
                        .substring(0, 8);
    }

    /**
     * Returns the newest backup with groups that a node of this name has taken, with any data directory. Serial numbers
     * restart with each data directory, so the time decides.
     */
    public static Optional<Path> findNewestOfNode(Path directory, String node) throws IOException {
        return list(directory, Pattern.quote(node) + "-\\p{XDigit}{8}").stream()
                .filter(entry -> !entry.isEmpty())
                .max(Comparator.comparing(Entry::takenAt).thenComparingLong(Entry::serialNumber))
                .map(Entry::file);
    }

    /** Returns the backups that this node's data directory owns, newest first. */
    public List<Entry> list() throws IOException {
        return list(directory, Pattern.quote(owner));
    }

    private static List<Entry> list(Path directory, String ownerRegex) throws IOException {
        Pattern fileNamePattern = Pattern.compile("(\\d{8}T\\d{6}Z)-" + ownerRegex + "-(\\d{1,18})(-empty)?\\.qgb");
        List<Entry> entries = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            files.forEach(file -> parseEntry(file, fileNamePattern).ifPresent(entries::add));
        } catch (DirectoryIteratorException e) {
            throw new IOException("cannot list '" + directory + "': " + e.getMessage(), e);
        }
        entries.sort(Comparator.comparingLong(Entry::serialNumber).reversed());
        return entries;
    }

    private static Optional<Entry> parseEntry(Path file, Pattern fileNamePattern) {
        Matcher matcher = fileNamePattern.matcher(String.valueOf(file.getFileName()));
        try {
            return matcher.matches()
                    ? Optional.of(new Entry(
                            file,
                            TIMESTAMP_FORMAT.parse(matcher.group(1), Instant::from),
                            Long.parseLong(matcher.group(2)),
                            matcher.group(3) != null))
                    : Optional.empty();
        } catch (DateTimeException e) {
            return Optional.empty(); // not a name that a node generated
        }
    }

    /**
     * Returns the path of the temporary file for a backup in progress. The name is constant, so crashes leave at most
     * one file behind.
     */
    public Path partialFile() {
        return directory.resolve("." + owner + ".part");
    }

    /**
     * Creates and opens the temporary backup file. Only the file's owner can read it, because job output can contain
     * secrets.
     */
    public FileChannel createPartialFile() throws IOException {
        Files.deleteIfExists(partialFile());
        return FileChannel.open(
                partialFile(),
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    /** Atomically renames the temporary backup file to its final name, and returns the new path. */
    public Path publish(Instant takenAt, boolean isEmpty) throws IOException {
        long serialNumber = list().stream().mapToLong(Entry::serialNumber).max().orElse(0) + 1;
        Path file = directory.resolve(TIMESTAMP_FORMAT.format(takenAt) + "-" + owner + "-" + serialNumber
                + (isEmpty ? "-empty" : "") + ".qgb");
        Files.move(partialFile(), file, StandardCopyOption.ATOMIC_MOVE);
        DurableFile.sync(directory);
        return file;
    }

    /**
     * Deletes all but the newest {@code keep} non-empty backups. An empty backup is retained only while it is the
     * newest backup.
     */
    public void prune(int keep) throws IOException {
        List<Entry> entries = list();
        int nonEmptyCount = 0;
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).isEmpty() ? i > 0 : ++nonEmptyCount > keep) {
                Files.deleteIfExists(entries.get(i).file());
            }
        }
    }
}

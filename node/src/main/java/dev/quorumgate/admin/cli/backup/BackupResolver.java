package dev.quorumgate.admin.cli.backup;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.cluster.recovery.BackupFile;
import dev.quorumgate.common.text.FileFailure;
import dev.quorumgate.storage.backup.BackupManifest;
import dev.quorumgate.storage.backup.BackupReader;
import dev.quorumgate.storage.backup.CorruptBackupException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Resolves a command-line path to a backup file. A directory stands for the newest backup that it contains. */
public final class BackupResolver {
    static final String DESCRIPTION = "A backup file, or a directory to use its newest backup.";

    /**
     * How far a node's clock may be ahead. A backup dated further in the future was taken with a wrong clock, and sorts
     * as the oldest.
     */
    private static final Duration CLOCK_TOLERANCE = Duration.ofHours(1);

    private BackupResolver() {}

    /** A backup file and its manifest. */
    public record FoundBackup(Path file, BackupManifest manifest) {}

    /** Returns the backups in a directory, newest first. Skips unreadable files with a warning. */
    public static List<FoundBackup> listBackups(Path directory, Consumer<String> warnings) throws IOException {
        List<FoundBackup> backups = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.qgb")) {
            for (Path file : files) {
                try (BackupReader reader = BackupReader.open(Files.newInputStream(file))) {
                    backups.add(new FoundBackup(file, reader.manifest()));
                } catch (IOException e) {
                    warnings.accept("warning: skipped '" + file + "': " + FileFailure.describe(e));
                }
            }
        }
        Instant latestPlausible = Instant.now().plus(CLOCK_TOLERANCE);
        backups.sort(Comparator.comparing(
                        (FoundBackup each) -> each.manifest.takenAt().isBefore(latestPlausible))
                .thenComparing(each -> each.manifest.takenAt())
                .reversed());
        return backups;
    }

    /** Returns the path itself if it is a file, or the newest backup in it if it is a directory. */
    static Path resolve(Path path, Consumer<String> warnings) throws IOException {
        if (!Files.isDirectory(path)) {
            BackupReport.requireFile(path);
            return path;
        }
        List<FoundBackup> backups = listBackups(path, warnings);
        if (backups.isEmpty()) {
            throw new CliException(ExitCode.NOT_FOUND, "there is no backup in '" + path + "'");
        }
        if (backups.stream().map(each -> each.manifest.clusterId()).distinct().count() > 1) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "'" + path + "' has backups of several clusters, so specify a file"
                            + describeNewestPerCluster(backups));
        }
        return backups.get(0).file;
    }

    /** Reads a backup file. */
    interface Reader {
        BackupFile.Metadata read(Path file) throws IOException;
    }

    /** Reads a resolved file, and names it if it is corrupt, because the user may have given only its directory. */
    static BackupFile.Metadata read(Path file, Reader reader) throws IOException {
        try {
            return reader.read(file);
        } catch (CorruptBackupException e) {
            throw new IOException("'" + file + "': " + e.getMessage(), e);
        }
    }

    /** Fails if the directory has an unreadable backup that was not modified before the given one. */
    static void requireNoNewerUnreadable(Path directory, Path newest) throws IOException {
        Set<Path> readable = listBackups(directory, warning -> {}).stream()
                .map(FoundBackup::file)
                .collect(Collectors.toSet());
        FileTime newestTime = Files.getLastModifiedTime(newest);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.qgb")) {
            for (Path file : files) {
                if (!readable.contains(file)
                        && Files.getLastModifiedTime(file, LinkOption.NOFOLLOW_LINKS)
                                        .compareTo(newestTime)
                                >= 0) {
                    throw new CliException(
                            ExitCode.FAILED,
                            "'" + file + "' is unreadable, and may be the newest backup; copy it again or delete it"
                                    + "\nto verify the newest readable backup, specify '" + newest + "'");
                }
            }
        }
    }

    /** Returns a message suffix that names the newest backup of each cluster, on separate lines. */
    public static String describeNewestPerCluster(List<FoundBackup> newestFirst) {
        Map<String, Path> newestByCluster = new LinkedHashMap<>();
        newestFirst.forEach(each -> newestByCluster.putIfAbsent(each.manifest.clusterId(), each.file));
        return newestByCluster.entrySet().stream()
                .map(each -> "\nthe newest backup of cluster " + each.getKey() + " is " + each.getValue())
                .collect(Collectors.joining());
    }
}

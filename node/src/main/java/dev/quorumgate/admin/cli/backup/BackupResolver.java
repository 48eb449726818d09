package dev.quorumgate.admin.cli.backup;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.common.text.FileFailure;
import dev.quorumgate.storage.backup.BackupManifest;
import dev.quorumgate.storage.backup.BackupReader;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
    public record Found(Path file, BackupManifest manifest) {}

    /** Returns the backups in a directory, newest first. Skips unreadable files with a warning. */
    public static List<Found> in(Path directory, Consumer<String> warnings) throws IOException {
        List<Found> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.qgb")) {
            for (Path file : files) {
                try (BackupReader reader = BackupReader.open(Files.newInputStream(file))) {
                    found.add(new Found(file, reader.manifest()));
                } catch (IOException e) {
                    warnings.accept("warning: skipped '" + file + "': " + FileFailure.describe(e));
                }
            }
        }
        Instant latest = Instant.now().plus(CLOCK_TOLERANCE);
        found.sort(Comparator.comparing((Found each) -> each.manifest.taken().isBefore(latest))
                .thenComparing(each -> each.manifest.taken())
                .reversed());
        return found;
    }

    /** Returns the path itself if it is a file, or the newest backup in it if it is a directory. */
    static Path newest(Path path, Consumer<String> warnings) throws IOException {
        if (!Files.isDirectory(path)) {
            BackupReport.requireFile(path);
            return path;
        }
        List<Found> found = in(path, warnings);
        if (found.isEmpty()) {
            throw new CliException(ExitCode.NOT_FOUND, "there is no backup in '" + path + "'");
        }
        if (found.stream().map(each -> each.manifest.clusterId()).distinct().count() > 1) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "'" + path + "' has backups of several clusters, so specify a file" + newestOfEachCluster(found));
        }
        return found.get(0).file;
    }

    /** Returns a message suffix that names the newest backup of each cluster, on separate lines. */
    public static String newestOfEachCluster(List<Found> newestFirst) {
        Map<String, Path> newest = new LinkedHashMap<>();
        newestFirst.forEach(each -> newest.putIfAbsent(each.manifest.clusterId(), each.file));
        return newest.entrySet().stream()
                .map(each -> "\nthe newest backup of cluster " + each.getKey() + " is " + each.getValue())
                .collect(Collectors.joining());
    }
}

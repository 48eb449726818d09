package dev.quorumgate.app.bootstrap;

import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.common.text.FileFailure;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.storage.backup.BackupDirectory;
import dev.quorumgate.storage.backup.BackupManifest;
import dev.quorumgate.storage.backup.BackupReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the scheduled backups of a node whose data directory is empty. They show that the node is not new, but has lost
 * its data. An empty cluster would then serve wrong totals without access rules, and ignore
 * {@code --backup.restore-from}. A cluster from an outdated file would lose the pushes that those backups have.
 */
final class EarlierBackups {
    private static final Logger logger = LoggerFactory.getLogger(EarlierBackups.class);

    /** A mount that hangs must not keep a member from rejoining its cluster. */
    private static final Duration LISTING_TIMEOUT = Duration.ofSeconds(10);

    private EarlierBackups() {}

    /** Throws if the node has backups, with a message that lists the operator's choices. */
    static void requireNone(NodeConfig config) throws IOException, InterruptedException {
        Optional<Path> newest = findNewest(config);
        if (newest.isPresent()) {
            String name = config.cluster().self().name();
            throw new IOException("data directory '" + config.storage() + "' has no data, but node '" + name
                    + "' has backups, so it does not bootstrap an empty cluster. If its volume is not mounted, mount it."
                    + " If other members still have data, add --cluster.join=HOST:ADMINPORT of one of them, and run:"
                    + " quorumgate member replace " + name + ". If all data is lost, start all members with the same"
                    + " backup; this node's newest is --backup.restore-from=" + newest.get()
                    + " (check it with 'quorumgate backup verify'). To start without data, move this node's backups"
                    + " away, or start once without --backup.path");
        }
    }

    /**
     * Throws if the node has a later backup than the file, which a leftover flag may name. Members take their backups
     * at different times, and must all restore the same one, so a file of the same cluster may be one interval older.
     */
    static void requireNoneAfter(Path file, NodeConfig config) throws IOException, InterruptedException {
        Optional<Path> newest = findNewest(config);
        if (newest.isEmpty()) {
            return;
        }
        String remedy = ". If the flag is left over from an earlier restore, start all members with the newest backup."
                + " To restore this file anyway, start them once without --backup.path (Helm: backup.suspend=true), or"
                + " move the later backups away";
        BackupManifest chosen = readManifest(file, "");
        BackupManifest latest = readManifest(newest.get(), "; it may be later than '" + file + "'" + remedy);
        Duration allowed = chosen.clusterId().equals(latest.clusterId())
                ? config.backups().orElseThrow().interval()
                : Duration.ZERO;
        if (latest.takenAt().isAfter(chosen.takenAt().plus(allowed))) {
            throw new IOException("--backup.restore-from: '" + file + "' was taken at "
                    + chosen.takenAt().truncatedTo(ChronoUnit.SECONDS) + ", and lacks the pushes in this node's later"
                    + " backup '" + newest.get() + "'" + remedy);
        }
    }

    private static BackupManifest readManifest(Path file, String advice) throws IOException {
        try (BackupReader reader = BackupReader.open(Files.newInputStream(file))) {
            return reader.manifest();
        } catch (IOException e) {
            throw new IOException(
                    "--backup.restore-from: cannot read '" + file + "': " + FileFailure.describe(e) + advice, e);
        }
    }

    /** Returns the node's newest backup with groups, or empty if it has none or the directory cannot be listed. */
    static Optional<Path> findNewest(NodeConfig config) throws InterruptedException {
        if (config.backups().isEmpty()) {
            return Optional.empty();
        }
        Path directory = config.backups().get().directory();
        FutureTask<Optional<Path>> listing = new FutureTask<>(() -> Files.notExists(directory)
                ? Optional.empty()
                : BackupDirectory.findNewestOfNode(
                        directory, config.cluster().self().name()));
        try (SingleThreadExecutor thread = new SingleThreadExecutor("backup-listing")) {
            thread.run(listing);
            return listing.get(LISTING_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            logger.warn(
                    "cannot look for earlier backups in '{}', and continuing as if there were none: {}",
                    directory,
                    e instanceof TimeoutException ? "it does not respond" : e.getMessage());
            return Optional.empty();
        }
    }
}

package dev.quorumgate.app.bootstrap;

import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.storage.backup.BackupDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
 * {@code --backup.restore-from}.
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

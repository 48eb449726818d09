package dev.quorumgate.app.wiring;

import dev.quorumgate.cluster.model.BackupSource;
import dev.quorumgate.cluster.model.NoQuorumException;
import dev.quorumgate.cluster.model.NodeException;
import dev.quorumgate.cluster.recovery.BackupFile;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.common.text.FileFailure;
import dev.quorumgate.common.text.Quantities;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.telemetry.BackupStatus;
import dev.quorumgate.gateway.telemetry.LastBackup;
import dev.quorumgate.storage.backup.BackupDirectory;
import dev.quorumgate.storage.backup.DiskReserveGuard;
import dev.quorumgate.storage.directory.DataDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a backup whenever the newest file in the backup directory is older than the backup interval, so a restart does
 * not affect the schedule. Because a mount can hang, only a dedicated thread accesses the directory, and no other
 * thread waits for it.
 *
 * <p>Non-empty backups are at least half an interval apart on the monotonic clock, so a flapping clock cannot quickly
 * rotate them out.
 *
 * <p>The node verifies all checksums of a new file. Unlike {@code backup verify}, it does not load the state, which
 * would double its heap usage.
 */
public final class ScheduledBackups {
    private static final Logger logger = LoggerFactory.getLogger(ScheduledBackups.class);

    private static final Duration CHECK_PERIOD = Duration.ofSeconds(5);
    private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

    /** An attempt that takes longer is reported as failed until it finishes. */
    private static final Duration STALL_THRESHOLD = Duration.ofMinutes(10);

    private final NodeConfig config;
    private final NodeConfig.Backups settings;
    private final BackupSource source;
    private final BooleanSupplier hasGroups;
    private final LastBackup lastBackup;
    private final Supplier<Instant> clock;
    private final LongSupplier nanoTime;

    /** Rate-limits backup attempts, even if the wall clock jumps back and forth. */
    private long nextAttemptNanos;

    private volatile OptionalLong busySinceNanos = OptionalLong.empty();
    private volatile Optional<Path> newestFile = Optional.empty();
    private volatile Optional<String> failure = Optional.empty();

    public ScheduledBackups(
            NodeConfig config,
            BackupSource source,
            BooleanSupplier hasGroups,
            LastBackup lastBackup,
            Supplier<Instant> clock,
            LongSupplier nanoTime) {
        this.config = config;
        this.settings = config.backups().orElseThrow();
        this.source = source;
        this.hasGroups = hasGroups;
        this.lastBackup = lastBackup;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.nextAttemptNanos = nanoTime.getAsLong();
    }

    /** Starts the schedule. The node must have caught up with its cluster. */
    public Closeable start(DataDirectory.Identity identity) {
        BackupDirectory directory = new BackupDirectory(
                settings.directory(), identity.node(), identity.clusterId() + identity.incarnation());
        SingleThreadExecutor worker = new SingleThreadExecutor("backups");
        worker.run(() -> backUpIfDue(directory));
        worker.schedulePeriodically(capAtHalfInterval(CHECK_PERIOD).toMillis(), () -> backUpIfDue(directory));
        SingleThreadExecutor stallMonitor = new SingleThreadExecutor("backup-watch");
        stallMonitor.schedulePeriodically(
                STALL_THRESHOLD.toMillis() / 2, () -> describeStalledAttempt().ifPresent(this::logFailure));
        return () -> {
            worker.close();
            stallMonitor.close();
        };
    }

    /** Returns the backup status without accessing the backup directory. Safe to call from any thread. */
    public BackupStatus status() {
        return new BackupStatus(
                settings.directory(),
                settings.interval(),
                newestFile,
                describeStalledAttempt().or(() -> failure));
    }

    private Optional<String> describeStalledAttempt() {
        OptionalLong since = busySinceNanos;
        return since.isPresent() && nanoTime.getAsLong() - since.getAsLong() > STALL_THRESHOLD.toNanos()
                ? Optional.of("an attempt has not finished within " + Quantities.formatShortDuration(STALL_THRESHOLD)
                        + "; the mount may be unresponsive")
                : Optional.empty();
    }

    void backUpIfDue(BackupDirectory directory) {
        busySinceNanos = OptionalLong.of(nanoTime.getAsLong());
        try {
            List<BackupDirectory.Entry> entries = directory.list();
            newestFile = entries.stream().findFirst().map(BackupDirectory.Entry::file);
            if (!isDue(entries)) {
                failure = Optional.empty();
            } else if ((entries.isEmpty() && failure.isEmpty()) || nanoTime.getAsLong() - nextAttemptNanos >= 0) {
                takeBackup(directory);
                failure = Optional.empty();
            }
        } catch (IOException e) {
            recordFailure(FileFailure.describe(e));
        } catch (NoQuorumException e) {
            recordFailure("no quorum confirms that this node is up to date");
        } catch (NodeException e) {
            recordFailure(String.valueOf(e.getMessage()));
        } catch (RuntimeException | OutOfMemoryError e) {
            recordFailure(e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            busySinceNanos = OptionalLong.empty();
        }
    }

    /**
     * Returns whether a new backup is due. Empty backups are ignored once the node has groups. A backup is also due if
     * the newest file is dated in the future, because the clock was set back.
     */
    private boolean isDue(List<BackupDirectory.Entry> entries) {
        boolean needsGroups = hasGroups.getAsBoolean();
        return entries.stream()
                .filter(entry -> !(needsGroups && entry.isEmpty()))
                .findFirst()
                .map(entry -> Duration.between(entry.takenAt(), clock.get()))
                .map(age -> age.isNegative() || age.compareTo(settings.interval()) >= 0)
                .orElse(true);
    }

    private void takeBackup(BackupDirectory directory) throws IOException, NodeException, InterruptedException {
        Instant startedAt = clock.get();
        delayNextAttempt(capAtHalfInterval(RETRY_DELAY));
        try {
            directory.prune(settings.keepCount()); // lets a lower --backup.keep free space in a full directory
        } catch (IOException e) {
            logger.debug("cannot delete an old backup; retrying after the new backup", e);
        }
        try {
            try (FileChannel file = directory.createPartialFile()) {
                source.writeTo(
                        DiskReserveGuard.wrapIfSameDisk(
                                Channels.newOutputStream(file),
                                settings.directory(),
                                config.storage(),
                                config.storageReserveBytes()),
                        false);
                file.force(true);
            }
            BackupFile.Metadata summary = BackupFile.inspect(directory.partialFile());
            long groups = summary.manifest().groups();
            Path file = directory.publish(startedAt, groups == 0);
            newestFile = Optional.of(file);
            lastBackup.record(startedAt);
            delayNextAttempt(groups == 0 ? Duration.ZERO : settings.interval().dividedBy(2));
            logger.atInfo()
                    .addKeyValue("file", file.toString())
                    .addKeyValue("groups", groups)
                    .addKeyValue("bytes", summary.bytes())
                    .log("took and verified a scheduled backup");
        } finally {
            Files.deleteIfExists(directory.partialFile());
        }
        directory.prune(settings.keepCount());
    }

    private void delayNextAttempt(Duration duration) {
        nextAttemptNanos = nanoTime.getAsLong() + duration.toNanos();
    }

    private Duration capAtHalfInterval(Duration duration) {
        return Collections.min(List.of(duration, settings.interval().dividedBy(2)));
    }

    private void recordFailure(String cause) {
        // Retry soon, because the directory may become available again without its files.
        if (nextAttemptNanos - nanoTime.getAsLong() > RETRY_DELAY.toNanos()) {
            delayNextAttempt(Duration.ZERO);
        }
        if (!failure.equals(Optional.of(cause))) {
            logFailure(cause);
        }
        failure = Optional.of(cause);
    }

    private void logFailure(String cause) {
        logger.error("cannot take a scheduled backup in '{}': {}", settings.directory(), cause);
    }
}

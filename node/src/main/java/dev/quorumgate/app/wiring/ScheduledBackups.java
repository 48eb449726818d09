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
 */
public final class ScheduledBackups {
    private static final Logger logger = LoggerFactory.getLogger(ScheduledBackups.class);

    private static final Duration CHECK_PERIOD = Duration.ofSeconds(5);
    private static final Duration RETRY_PAUSE = Duration.ofMinutes(1);
    private static final Duration ATTEMPT_MAX = Duration.ofMinutes(10);

    private final NodeConfig config;
    private final NodeConfig.Backups settings;
    private final BackupSource source;
    private final BooleanSupplier hasGroups;
    private final LastBackup lastBackup;
    private final Supplier<Instant> clock;
    private final LongSupplier nanoTime;

    /** Rate-limits backup attempts, even if the wall clock jumps back and forth. */
    private long pausedUntilNanos;

    private volatile OptionalLong busySinceNanos = OptionalLong.empty();
    private volatile Optional<Path> newest = Optional.empty();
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
        this.pausedUntilNanos = nanoTime.getAsLong();
    }

    /** Starts the schedule. The node must have caught up with its cluster. */
    public Closeable start(DataDirectory.Identity identity) {
        BackupDirectory directory = new BackupDirectory(
                settings.directory(), identity.node(), identity.clusterId() + identity.incarnation());
        SingleThreadExecutor worker = new SingleThreadExecutor("backups");
        worker.run(() -> check(directory));
        worker.every(atMostHalfAnInterval(CHECK_PERIOD).toMillis(), () -> check(directory));
        SingleThreadExecutor watch = new SingleThreadExecutor("backup-watch");
        watch.every(ATTEMPT_MAX.toMillis() / 2, () -> stall().ifPresent(this::log));
        return () -> {
            worker.close();
            watch.close();
        };
    }

    /** Returns the backup status without accessing the backup directory. Safe to call from any thread. */
    public BackupStatus status() {
        return new BackupStatus(settings.directory(), settings.interval(), newest, stall().or(() -> failure));
    }

    private Optional<String> stall() {
        OptionalLong since = busySinceNanos;
        return since.isPresent() && nanoTime.getAsLong() - since.getAsLong() > ATTEMPT_MAX.toNanos()
                ? Optional.of("an attempt has not finished within " + Quantities.shortText(ATTEMPT_MAX)
                        + "; the mount may be unresponsive")
                : Optional.empty();
    }

    void check(BackupDirectory directory) {
        busySinceNanos = OptionalLong.of(nanoTime.getAsLong());
        try {
            List<BackupDirectory.Entry> entries = directory.list();
            newest = entries.stream().findFirst().map(BackupDirectory.Entry::file);
            if (!isDue(entries)) {
                failure = Optional.empty();
            } else if ((entries.isEmpty() && failure.isEmpty()) || nanoTime.getAsLong() - pausedUntilNanos >= 0) {
                take(directory);
                failure = Optional.empty();
            }
        } catch (IOException e) {
            fail(FileFailure.describe(e));
        } catch (NoQuorumException e) {
            fail("no quorum confirms that this node is up to date");
        } catch (NodeException | RuntimeException | OutOfMemoryError e) {
            fail(e.toString());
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
                .map(entry -> Duration.between(entry.taken(), clock.get()))
                .map(age -> age.isNegative() || age.compareTo(settings.interval()) >= 0)
                .orElse(true);
    }

    private void take(BackupDirectory directory) throws IOException, NodeException, InterruptedException {
        Instant begun = clock.get();
        pause(atMostHalfAnInterval(RETRY_PAUSE));
        try {
            directory.prune(settings.keep()); // lets a lower --backup.keep free space in a full directory
        } catch (IOException e) {
            logger.debug("cannot delete an old backup; retrying after the new backup", e);
        }
        try {
            try (FileChannel file = directory.begin()) {
                source.writeTo(
                        DiskReserveGuard.around(
                                Channels.newOutputStream(file),
                                settings.directory(),
                                config.storage(),
                                config.storageReserveBytes()),
                        false);
                file.force(true);
            }
            BackupFile.Facts facts = BackupFile.inspect(directory.partial());
            long groups = facts.manifest().groups();
            Path file = directory.publish(begun, groups == 0);
            newest = Optional.of(file);
            lastBackup.record(begun);
            pause(groups == 0 ? Duration.ZERO : settings.interval().dividedBy(2));
            logger.atInfo()
                    .addKeyValue("file", file.toString())
                    .addKeyValue("groups", groups)
                    .addKeyValue("bytes", facts.bytes())
                    .log("took and verified a scheduled backup");
        } finally {
            Files.deleteIfExists(directory.partial());
        }
        directory.prune(settings.keep());
    }

    private void pause(Duration time) {
        pausedUntilNanos = nanoTime.getAsLong() + time.toNanos();
    }

    private Duration atMostHalfAnInterval(Duration time) {
        return Collections.min(List.of(time, settings.interval().dividedBy(2)));
    }

    private void fail(String cause) {
        // Retry soon, because the directory may become available again without its files.
        if (pausedUntilNanos - nanoTime.getAsLong() > RETRY_PAUSE.toNanos()) {
            pause(Duration.ZERO);
        }
        if (!failure.equals(Optional.of(cause))) {
            log(cause);
        }
        failure = Optional.of(cause);
    }

    private void log(String cause) {
        logger.error("cannot take a scheduled backup in '{}': {}", settings.directory(), cause);
    }
}

package dev.quorumgate.app.bootstrap;

import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.storage.directory.TakeoverMarkerFile;
import dev.quorumgate.storage.pushgateway.PersistenceFile;
import dev.quorumgate.storage.pushgateway.PushgatewayGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Imports a Pushgateway persistence file ({@code --persistence.file}) at a node's first startup. Each group is
 * replicated as an imported push, so the files of several members are merged.
 *
 * <p>The takeover therefore needs no log format of its own, and a member that replaces a lost disk does not resurrect
 * deleted groups.
 *
 * <ul>
 *   <li>The file is read twice, one group at a time. The first pass detects corruption before anything is stored.
 *   <li>An interrupted takeover is repeated at the next startup ({@code TakeoverMarkerFile}).
 *   <li>{@code StartupGate} holds pushes and scrapes during the takeover, because clients do not check readiness.
 * </ul>
 */
public final class PushgatewayTakeover {
    private static final Logger logger = LoggerFactory.getLogger(PushgatewayTakeover.class);

    private static final String FLAG = "--persistence.file";

    private static final Duration UNRESPONSIVE_TIMEOUT = Duration.ofSeconds(10);
    private static final long POLL_MILLIS = 200;

    private final Path file;
    private final TakeoverMarkerFile markerFile;
    private final int groupBytesMax;
    private final boolean isJoining;

    private boolean wasFound;

    private PushgatewayTakeover(Path file, NodeConfig config) {
        this.file = file;
        this.markerFile = new TakeoverMarkerFile(config.storage());
        this.groupBytesMax = config.push().groupBytesMax();
        this.isJoining = !config.cluster().joinAddresses().isEmpty();
    }

    /**
     * Returns the pending takeover after validating the persistence file, or empty if no takeover is needed. Writes
     * nothing.
     *
     * @throws IOException if the file cannot be imported; the message gives the reason and the remedy
     */
    public static Optional<PushgatewayTakeover> findPending(NodeConfig config) throws IOException {
        if (config.pushgatewayFile().isEmpty()) {
            return Optional.empty();
        }
        Path file = config.pushgatewayFile().get();
        PushgatewayTakeover takeover = new PushgatewayTakeover(file, config);
        if (takeover.markerFile.isTakeoverPending()) {
            takeover.validateFile();
            return Optional.of(takeover);
        }
        if (Files.isRegularFile(file) && !takeover.markerFile.hasImported(file)) {
            takeover.warnFileIgnored("data directory '" + config.storage() + "' is not new");
        }
        return Optional.empty();
    }

    /**
     * Returns whether the persistence file is definitely absent. A file in an inaccessible directory does not count as
     * missing.
     */
    private boolean isFileMissing() {
        return Files.notExists(file) || Files.isDirectory(file);
    }

    private void validateFile() throws IOException {
        try {
            wasFound = !isFileMissing();
            if (!wasFound) {
                logger.warn("{}: there is no file '{}', so there is nothing to migrate", FLAG, file);
            } else {
                logger.info(
                        "{}: '{}' is intact, and has {} groups",
                        FLAG,
                        file,
                        PersistenceFile.validate(file, groupBytesMax));
            }
        } catch (PersistenceFile.GroupTooLargeException e) {
            throw new IOException(
                    FLAG + ": " + e.getMessage()
                            + ", which is twice --push.max-body-size; raise that flag on all nodes",
                    e);
        } catch (IOException e) {
            throw new IOException(
                    FLAG + ": " + e.getMessage()
                            + ". Nothing was migrated. Provide a readable, intact file, or move it away to start without its groups",
                    e);
        }
    }

    /**
     * Records on disk that the takeover is pending, so that it is retried even if startup fails after writing the
     * identity file.
     */
    public void markPending() throws IOException {
        markerFile.markStarted();
    }

    /**
     * Imports the groups in the persistence file, and blocks while the cluster cannot store them.
     *
     * @param reader the state reader of a node that has caught up
     * @param progress receives a description of what the takeover is waiting for
     */
    public void run(StateReader reader, CommandLog log, Consumer<String> progress)
            throws IOException, InterruptedException {
        if (isFileMissing()) {
            if (wasFound) {
                throw new IOException(FLAG + ": '" + file + "' has disappeared since this node started; put it back");
            }
            markerFile.markSkipped();
        } else if (isJoining
                && reader.latestView().history().imports().byKeyHash().isEmpty()) {
            // This node may replace a lost disk, and the cluster would not know which of these groups it has deleted.
            warnFileIgnored("this node has joined a cluster that has never migrated or imported groups");
            markerFile.markSkipped();
        } else {
            progress.accept("migrating the groups in '" + file + "'");
            importGroups(new TakeoverImporter(reader, log, groupBytesMax, progress));
            markerFile.markCompleted(file);
        }
    }

    private void importGroups(TakeoverImporter importer) throws IOException, InterruptedException {
        try (PersistenceFile groups = PersistenceFile.open(file, groupBytesMax)) {
            for (Optional<PushgatewayGroup> next = groups.next(); next.isPresent(); next = groups.next()) {
                importer.add(next.get());
            }
        }
        importer.flush();
        logger.atInfo()
                .addKeyValue("file", file)
                .addKeyValue("groups", importer.groupCount())
                .addKeyValue("incomplete_groups", importer.incompleteGroupCount())
                .log("migrated the Pushgateway's persistence file; it is not read again. If you remove " + FLAG
                        + ", set --storage.path=" + markerFile.dataDirectory());
    }

    private void warnFileIgnored(String reason) {
        logger.warn(
                "{}: '{}' may have pushes that this node lacks, and is not read, because {}. To copy them, run: quorumgate import {};"
                        + " then remove the flag, and set --storage.path={}",
                FLAG,
                file,
                reason,
                file,
                markerFile.dataDirectory());
    }

    /**
     * Waits until the other members have imported their persistence files. Stops waiting for unresponsive members after
     * a timeout, so that a quorum can serve.
     *
     * @param progress receives at most one message, which names a member that is still importing
     */
    public void awaitOtherMembers(Supplier<CompletableFuture<ClusterView>> collectReports, Consumer<String> progress)
            throws InterruptedException {
        if (isJoining) {
            return; // the cluster is already serving clients
        }
        SuspendAwareInstant lastBusyAt = SuspendAwareInstant.now();
        boolean isReported = false;
        while (true) {
            ClusterView view = collectReports.get().join();
            Optional<NodeReport> busyMember = view.reports().values().stream()
                    .filter(NodeReport::isTakeoverPending)
                    .findFirst();
            if (busyMember.isEmpty() && (view.unreachable().isEmpty() || lastBusyAt.hasElapsed(UNRESPONSIVE_TIMEOUT))) {
                return;
            }
            if (busyMember.isPresent() && !isReported) {
                progress.accept("waiting for member " + busyMember.get().self().name()
                        + " to migrate its Pushgateway's persistence file");
                isReported = true;
            }
            lastBusyAt = busyMember.isPresent() ? SuspendAwareInstant.now() : lastBusyAt;
            Thread.sleep(POLL_MILLIS);
        }
    }
}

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
 * Imports a Pushgateway persistence file at a node's first startup. Each group is replicated as an imported push, so
 * the files of several members are merged, and an interrupted takeover can be retried.
 */
public final class PushgatewayTakeover {
    private static final Logger logger = LoggerFactory.getLogger(PushgatewayTakeover.class);

    private static final String FLAG = "--persistence.file";

    private static final Duration SILENCE_MAX = Duration.ofSeconds(10);
    private static final long SURVEY_MILLIS = 200;

    private final Path file;
    private final TakeoverMarkerFile mark;
    private final int groupBytesMax;
    private final boolean isJoining;

    private boolean wasFound;

    private PushgatewayTakeover(Path file, NodeConfig config) {
        this.file = file;
        this.mark = new TakeoverMarkerFile(config.storage());
        this.groupBytesMax = config.push().groupBytesMax();
        this.isJoining = !config.cluster().join().isEmpty();
    }

    /**
     * Returns the pending takeover after validating the persistence file, or empty if no takeover is needed. Writes
     * nothing.
     *
     * @throws IOException if the file cannot be imported; the message gives the reason and the remedy
     */
    public static Optional<PushgatewayTakeover> due(NodeConfig config) throws IOException {
        if (config.pushgatewayFile().isEmpty()) {
            return Optional.empty();
        }
        Path file = config.pushgatewayFile().get();
        PushgatewayTakeover takeover = new PushgatewayTakeover(file, config);
        if (takeover.mark.isDue()) {
            takeover.check();
            return Optional.of(takeover);
        }
        if (Files.isRegularFile(file) && !takeover.mark.covers(file)) {
            takeover.warnNotRead("data directory '" + config.storage() + "' is not new");
        }
        return Optional.empty();
    }

    /**
     * Returns whether the persistence file is definitely absent. A file in an inaccessible directory does not count as
     * missing.
     */
    private boolean isMissing() {
        return Files.notExists(file) || Files.isDirectory(file);
    }

    private void check() throws IOException {
        try {
            wasFound = !isMissing();
            if (!wasFound) {
                logger.warn("{}: there is no file '{}', so there is nothing to migrate", FLAG, file);
            } else {
                logger.info(
                        "{}: '{}' is intact, and has {} groups",
                        FLAG,
                        file,
                        PersistenceFile.check(file, groupBytesMax));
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
    public void begin() throws IOException {
        mark.begin();
    }

    /**
     * Imports the groups in the persistence file, and blocks while the cluster cannot store them.
     *
     * @param reader the state reader of a node that has caught up
     * @param progress receives a description of what the takeover is waiting for
     */
    public void run(StateReader reader, CommandLog log, Consumer<String> progress)
            throws IOException, InterruptedException {
        if (isMissing()) {
            if (wasFound) {
                throw new IOException(FLAG + ": '" + file + "' has disappeared since this node started; put it back");
            }
            mark.cancel();
        } else if (isJoining && reader.latest().history().imports().byKeyHash().isEmpty()) {
            // This node may replace a lost disk, and the cluster would not know which of these groups it has deleted.
            warnNotRead("this node has joined a cluster that has never migrated or imported groups");
            mark.cancel();
        } else {
            progress.accept("migrating the groups in '" + file + "'");
            store(new TakeoverImporter(reader, log, groupBytesMax, progress));
            mark.finish(file);
        }
    }

    private void store(TakeoverImporter pushes) throws IOException, InterruptedException {
        try (PersistenceFile groups = PersistenceFile.open(file, groupBytesMax)) {
            for (Optional<PushgatewayGroup> next = groups.next(); next.isPresent(); next = groups.next()) {
                pushes.add(next.get());
            }
        }
        pushes.finish();
        logger.atInfo()
                .addKeyValue("file", file)
                .addKeyValue("groups", pushes.groups())
                .addKeyValue("incomplete_groups", pushes.incomplete())
                .log("migrated the Pushgateway's persistence file; it is not read again. If you remove " + FLAG
                        + ", set --storage.path=" + mark.storage());
    }

    private void warnNotRead(String because) {
        logger.warn(
                "{}: '{}' may have pushes that this node lacks, and is not read, because {}. To copy them, run: quorumgate import {};"
                        + " then remove the flag, and set --storage.path={}",
                FLAG,
                file,
                because,
                file,
                mark.storage());
    }

    /**
     * Waits until the other members have imported their persistence files. Stops waiting for unresponsive members after
     * a timeout, so that a quorum can serve.
     *
     * @param progress receives at most one message, which names a member that is still importing
     */
    public void awaitOthers(Supplier<CompletableFuture<ClusterView>> survey, Consumer<String> progress)
            throws InterruptedException {
        if (isJoining) {
            return; // the cluster is already serving clients
        }
        SuspendAwareInstant lastBusy = SuspendAwareInstant.now();
        boolean isReported = false;
        while (true) {
            ClusterView view = survey.get().join();
            Optional<NodeReport> busy = view.reports().values().stream()
                    .filter(NodeReport::isTakingOver)
                    .findFirst();
            if (busy.isEmpty() && (view.silent().isEmpty() || lastBusy.isPast(SILENCE_MAX))) {
                return;
            }
            if (busy.isPresent() && !isReported) {
                progress.accept("waiting for member " + busy.get().self().name()
                        + " to migrate its Pushgateway's persistence file");
                isReported = true;
            }
            lastBusy = busy.isPresent() ? SuspendAwareInstant.now() : lastBusy;
            Thread.sleep(SURVEY_MILLIS);
        }
    }
}

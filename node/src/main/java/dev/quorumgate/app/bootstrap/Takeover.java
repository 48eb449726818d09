package dev.quorumgate.app.bootstrap;

import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.GroupsReader;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.storage.folder.TakeoverMark;
import dev.quorumgate.storage.pushgateway.PersistenceFile;
import dev.quorumgate.storage.pushgateway.PushgatewayGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes over the file of a Pushgateway at the first start. Each group is an imported push, so the files of several members merge, and a
 * start that was interrupted can begin again.
 */
public final class Takeover {
    private static final Logger logger = LoggerFactory.getLogger(Takeover.class);

    private static final String FLAG = "--persistence.file";

    private final Path file;
    private final TakeoverMark mark;
    private final int groupBytesMax;

    private Takeover(Path file, TakeoverMark mark, int groupBytesMax) {
        this.file = file;
        this.mark = mark;
        this.groupBytesMax = groupBytesMax;
    }

    /**
     * Returns the takeover that is due, after it has checked the file. Changes nothing.
     *
     * @throws IOException if the file cannot be taken over; the message says why, and what to do
     */
    public static Optional<Takeover> due(NodeConfig config) throws IOException {
        if (config.pushgatewayFile().isEmpty()) {
            return Optional.empty();
        }
        Path file = config.pushgatewayFile().get();
        TakeoverMark mark = new TakeoverMark(config.storage());
        if (mark.isDue()) {
            Takeover takeover = new Takeover(file, mark, config.push().commandBytesMax());
            takeover.check();
            return Optional.of(takeover);
        }
        if (Files.isRegularFile(file) && !mark.covers(file)) {
            logger.warn(
                    "{}: '{}' may have pushes that this node lacks, and is not read, because data folder '{}' is not new."
                            + " To copy them, run: quorumgate import {}; then remove the flag, and set --storage.path={}",
                    FLAG,
                    file,
                    config.storage(),
                    file,
                    config.storage());
        }
        return Optional.empty();
    }

    /** A file in a folder that this user may not enter is not missing. */
    private boolean isMissing() {
        return Files.notExists(file) || Files.isDirectory(file);
    }

    private void check() throws IOException {
        try {
            if (!isMissing()) {
                PersistenceFile.check(file, groupBytesMax);
            }
        } catch (PersistenceFile.GroupTooLargeException e) {
            throw new IOException(
                    FLAG + ": " + e.getMessage() + ", which is twice --push.max-body-size; raise that on all nodes", e);
        } catch (IOException e) {
            throw new IOException(
                    FLAG + ": " + e.getMessage()
                            + ". Nothing was taken over. Provide a readable, intact file, or move it away to"
                            + " start without its groups",
                    e);
        }
    }

    /** Records that the takeover is due. Otherwise a start that fails after it has marked the folder would be the last chance. */
    public void begin() throws IOException {
        mark.begin();
    }

    /**
     * Stores the groups, and waits as long as the cluster cannot take them.
     *
     * @param progress called with what it waits for
     */
    public void run(GroupsReader reader, CommandLog log, Consumer<String> progress)
            throws IOException, InterruptedException {
        if (isMissing()) {
            logger.info("{}: there is no file '{}', so there is nothing to take over", FLAG, file);
        } else {
            progress.accept("taking over the groups in '" + file + "'");
            TakeoverPushes pushes = new TakeoverPushes(reader, log, groupBytesMax, progress);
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
                    .log("took over the file of the Pushgateway; it is not read again. If you remove " + FLAG
                            + ", set --storage.path=" + mark.storage());
        }
        mark.finish();
    }
}

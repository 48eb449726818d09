package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.raft.ratis.LogSegmentFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps files of the log open while Ratis deletes them after a snapshot. Ratis does that on the thread that writes the log, so pushes would
 * wait some milliseconds for each file. Deleting an open file is quick, and the work is left to the thread that closes it.
 */
public final class OpenSegmentHandles {
    private static final Logger logger = LoggerFactory.getLogger(OpenSegmentHandles.class);

    /** A snapshot usually makes up to 32 files obsolete. The log may have many more if snapshots have failed. */
    private static final int FILES_MAX = 64;

    private final List<FileChannel> held;

    private OpenSegmentHandles(List<FileChannel> held) {
        this.held = held;
    }

    /** Opens the oldest files of the log. A failure only costs time. */
    public static OpenSegmentHandles in(Path directory) {
        List<FileChannel> held = new ArrayList<>();
        try {
            List<LogSegmentFile> all = LogSegmentFile.in(directory);
            for (LogSegmentFile segment : all.subList(0, Math.min(all.size(), FILES_MAX))) {
                held.add(FileChannel.open(segment.path()));
            }
        } catch (IOException | UncheckedIOException e) {
            logger.debug("cannot open the Raft log files: {}", e.toString()); // Ratis may have just renamed one
        }
        return new OpenSegmentHandles(held);
    }

    /** Closes the files, which frees the space of the deleted ones. */
    public void release() {
        for (FileChannel file : held) {
            try {
                file.close();
            } catch (IOException e) {
                logger.debug("cannot close a Raft log file: {}", e.toString());
            }
        }
    }
}

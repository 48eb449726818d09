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
 * Keeps log segment files open while Ratis deletes them after a snapshot. Ratis deletes on the log writer thread, which
 * delays pushes. Deleting an open file is fast, because the work is deferred to the thread that closes it: on ext4, 32
 * segments take 0.2 ms instead of 50 ms.
 */
public final class OpenSegmentHandles {
    private static final Logger logger = LoggerFactory.getLogger(OpenSegmentHandles.class);

    /**
     * The maximum number of files to keep open. A snapshot usually makes up to 32 segments obsolete, but the log may
     * have many more after failed snapshots.
     */
    private static final int FILES_MAX = 64;

    private final List<FileChannel> channels;

    private OpenSegmentHandles(List<FileChannel> channels) {
        this.channels = channels;
    }

    /** Opens the oldest log segments in a directory. Failures are ignored, because they only make deletion slower. */
    public static OpenSegmentHandles open(Path directory) {
        List<FileChannel> channels = new ArrayList<>();
        try {
            List<LogSegmentFile> segments = LogSegmentFile.list(directory);
            for (LogSegmentFile segment : segments.subList(0, Math.min(segments.size(), FILES_MAX))) {
                channels.add(FileChannel.open(segment.path()));
            }
        } catch (IOException | UncheckedIOException e) {
            logger.debug("cannot open the Raft log files: {}", e.toString()); // Ratis may have just renamed a segment
        }
        return new OpenSegmentHandles(channels);
    }

    /** Closes the segment files, which frees the disk space of deleted segments. */
    public void release() {
        for (FileChannel file : channels) {
            try {
                file.close();
            } catch (IOException e) {
                logger.debug("cannot close a Raft log file: {}", e.toString());
            }
        }
    }
}

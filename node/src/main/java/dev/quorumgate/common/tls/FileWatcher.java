package dev.quorumgate.common.tls;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Notices that files have changed. A change counts when the files stay the same from one look to the next, because many
 * programs write a file in several steps, and a certificate and its key never change at the same moment. Contents are
 * compared: modification times are too coarse, and they stay the same when Kubernetes swaps links. Used by one thread.
 */
public final class FileWatcher {
    /** How often to {@link #check}. */
    public static final long PERIOD_MILLIS = 500;

    private final Runnable reload;
    private final Map<Path, String> read = new HashMap<>();
    private Map<Path, String> seen = Map.of();
    private Instant reloadAt = Instant.MAX;

    /** @param reload reads the files again, and names each of them to {@link #watch} */
    public FileWatcher(Runnable reload) {
        this.reload = reload;
    }

    /** Watches files until the next reload. Call it before they are read, so that no change in between is missed. */
    public void watch(Collection<Path> files) {
        files.forEach(file -> read.put(file, BoundedFileReader.fingerprint(file)));
    }

    /** Reloads at this time, even if no file has changed by then. */
    public void reloadAt(Instant time) {
        reloadAt = time;
    }

    /** Compares the files with what they were at the last look, and reloads them if necessary. */
    public void check() {
        Map<Path, String> now = new HashMap<>(read);
        now.replaceAll((file, before) -> BoundedFileReader.fingerprint(file));
        if (!now.equals(seen)) {
            seen = now;
        } else if (!now.equals(read) || Instant.now().isAfter(reloadAt)) {
            reloadAt = Instant.MAX;
            read.clear();
            reload.run();
        }
    }
}

package dev.quorumgate.common.tls;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Polls files, and triggers a reload when they change. The reload waits until two consecutive polls see the same
 * contents, because many programs write a file in several steps, and a certificate and its key never change at the same
 * moment.
 *
 * <p>Contents are compared, because modification times are too coarse, and stay the same when Kubernetes swaps symbolic
 * links. Not thread-safe.
 */
public final class FileWatcher {
    /** The interval at which callers should invoke {@link #poll}. */
    public static final long PERIOD_MILLIS = 500;

    private final Runnable reload;
    private final Map<Path, String> loadedFingerprints = new HashMap<>();
    private Map<Path, String> polledFingerprints = Map.of();
    private Instant reloadAt = Instant.MAX;

    /**
     * Creates a watcher.
     *
     * @param reload rereads the files, and must register each file again with {@link #watch}
     */
    public FileWatcher(Runnable reload) {
        this.reload = reload;
    }

    /**
     * Watches files until the next reload. Call this before reading the files, so that no change in between is missed.
     */
    public void watch(Collection<Path> files) {
        files.forEach(file -> loadedFingerprints.put(file, BoundedFileReader.fingerprint(file)));
    }

    /** Schedules a reload for the given time, even if no file has changed by then. */
    public void reloadAt(Instant time) {
        reloadAt = time;
    }

    /** Polls the files once, and reloads them if a change has stabilized or a scheduled reload is due. */
    public void poll() {
        Map<Path, String> current = new HashMap<>(loadedFingerprints);
        current.replaceAll((file, previous) -> BoundedFileReader.fingerprint(file));
        if (!current.equals(polledFingerprints)) {
            polledFingerprints = current;
        } else if (!current.equals(loadedFingerprints) || Instant.now().isAfter(reloadAt)) {
            reloadAt = Instant.MAX;
            loadedFingerprints.clear();
            reload.run();
        }
    }
}

package dev.quorumgate.app.lifecycle;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes the parts of a node in reverse order. Thread-safe: a node may be stopped while it is still starting. */
public final class Closer implements Closeable {
    private static final Logger logger = LoggerFactory.getLogger(Closer.class);

    private final Deque<Part> parts = new ArrayDeque<>();

    /** A part to close, and its name for the log. */
    private record Part(String name, Closeable resource) {}

    /** Adds {@code resource}, which is closed before all earlier ones, and returns it. */
    @CanIgnoreReturnValue
    public <C extends Closeable> C opened(String name, C resource) {
        synchronized (parts) {
            parts.push(new Part(name, resource));
        }
        return resource;
    }

    /** A failure of one part does not prevent the next one from being closed. */
    @Override
    public void close() {
        synchronized (parts) {
            for (Part part = parts.poll(); part != null; part = parts.poll()) {
                try {
                    part.resource.close();
                } catch (IOException | RuntimeException e) {
                    logger.warn("cannot close the {} cleanly", part.name, e);
                }
            }
        }
    }
}

package dev.quorumgate.app.lifecycle;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a node's components in reverse order of registration. Thread-safe, because a node may be stopped while it is
 * still starting.
 */
public final class Closer implements Closeable {
    private static final Logger logger = LoggerFactory.getLogger(Closer.class);

    private final Deque<Component> components = new ArrayDeque<>();

    /** A resource to close, with a name for log messages. */
    private record Component(String name, Closeable resource) {}

    /** Registers and returns {@code resource}, which will be closed before all previously registered resources. */
    @CanIgnoreReturnValue
    public <C extends Closeable> C register(String name, C resource) {
        synchronized (components) {
            components.push(new Component(name, resource));
        }
        return resource;
    }

    /**
     * Closes all registered resources. A failure is logged, and does not prevent the remaining resources from being
     * closed.
     */
    @Override
    public void close() {
        synchronized (components) {
            for (Component component = components.poll(); component != null; component = components.poll()) {
                try {
                    component.resource.close();
                } catch (IOException | RuntimeException e) {
                    logger.warn("cannot close the {} cleanly", component.name, e);
                }
            }
        }
    }
}

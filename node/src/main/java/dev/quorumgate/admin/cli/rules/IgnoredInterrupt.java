package dev.quorumgate.admin.cli.rules;

import java.lang.reflect.Proxy;
import java.util.Optional;

/**
 * Ignores SIGINT while it is open. The terminal sends Ctrl-C to the whole foreground process group, although it is
 * meant for the editor. Uses reflection, because the compiler warns about any reference to {@code sun.misc.Signal}.
 */
final class IgnoredInterrupt implements AutoCloseable {
    private final Optional<Object> previousHandler = tryHandle(Optional.empty());

    @Override
    public void close() {
        if (previousHandler.isPresent()) {
            tryHandle(previousHandler);
        }
    }

    /** Installs a handler, by default one that does nothing, and returns the previous one if signals are supported. */
    private static Optional<Object> tryHandle(Optional<Object> handler) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            // The editor would inherit SIG_IGN, but not a handler.
            Object ignoring = Proxy.newProxyInstance(
                    IgnoredInterrupt.class.getClassLoader(),
                    new Class<?>[] {handlerType},
                    (proxy, method, arguments) -> 0);
            return Optional.of(signal.getMethod("handle", signal, handlerType)
                    .invoke(null, signal.getConstructor(String.class).newInstance("INT"), handler.orElse(ignoring)));
        } catch (ReflectiveOperationException e) {
            return Optional.empty(); // as with -Xrs
        }
    }
}

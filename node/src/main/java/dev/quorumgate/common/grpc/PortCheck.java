package dev.quorumgate.common.grpc;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Checks that a port accepts TCP connections, to detect firewalls and wrong addresses. Sends no data. */
public final class PortCheck {
    private PortCheck() {}

    /** The reason why a connection failed, and whether DNS resolution was the cause. */
    public record ConnectFailure(String message, boolean isUnresolved) {}

    /**
     * Returns the reason why this machine cannot connect to the address, or empty if it can connect.
     *
     * @param address the target, as {@code HOST:PORT}
     * @param timeout the time allowed for the DNS lookup, and again for the connection
     */
    public static CompletableFuture<Optional<String>> findConnectError(String address, Duration timeout) {
        return diagnose(address, timeout).thenApply(problem -> problem.map(ConnectFailure::message));
    }

    /** Tries to connect like {@link #findConnectError}, and also reports whether a failure was caused by DNS. */
    public static CompletableFuture<Optional<ConnectFailure>> diagnose(String address, Duration timeout) {
        return CompletableFuture.supplyAsync(() -> tryConnect(address, timeout), task -> runOnNewThread(address, task))
                .completeOnTimeout(
                        Optional.of(new ConnectFailure(
                                "the DNS lookup took longer than " + timeout.toMillis() + " ms", true)),
                        2 * timeout.toMillis(),
                        TimeUnit.MILLISECONDS);
    }

    private static Optional<ConnectFailure> tryConnect(String address, Duration timeout) {
        InetSocketAddress target;
        try {
            int colon = address.lastIndexOf(':');
            String host = address.substring(0, Math.max(0, colon)).replaceAll("[\\[\\]]", "");
            target = new InetSocketAddress(host, Integer.parseInt(address.substring(colon + 1)));
        } catch (IllegalArgumentException e) {
            return Optional.of(new ConnectFailure("'" + address + "' is not HOST:PORT", false));
        }
        if (target.isUnresolved()) {
            return Optional.of(new ConnectFailure("DNS cannot resolve '" + target.getHostString() + "'", true));
        }
        try (Socket socket = new Socket()) {
            socket.connect(target, Math.max(1, (int) timeout.toMillis()));
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(new ConnectFailure("no connection: " + e.getMessage(), false));
        }
    }

    /** Runs the task on a new daemon thread. Checks need few threads, and mostly wait. */
    private static void runOnNewThread(String address, Runnable task) {
        Thread thread = new Thread(task, "connect-" + address);
        thread.setDaemon(true);
        thread.start();
    }
}

package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/** A server under measurement, with one or several processes. */
interface BenchSubject {
    List<InetSocketAddress> addresses();

    List<Long> pids();

    /** Opens a connection to a server process, chosen round-robin by the given index. */
    default RawHttp connect(int index) throws IOException {
        return new RawHttp(addresses().get(index % addresses().size()), usesTls());
    }

    default boolean usesTls() {
        return false;
    }

    /** Returns true if each push opens a new connection, as batch jobs do. */
    default boolean connectsPerPush() {
        return false;
    }

    /** Returns the raw HTTP request that stores {@code body} in the given group. */
    default byte[] buildPush(int group, byte[] body) {
        return RawHttp.buildRequest("PUT", "/metrics/job/batch/instance/host-" + group, body);
    }

    /** Returns the CPU time used so far, summed over all server processes. */
    default double cpuSeconds() throws IOException {
        double sum = 0;
        for (long pid : pids()) {
            sum += ProcessStats.cpuSeconds(pid);
        }
        return sum;
    }

    /** Waits until every server process returns 200 for {@code path}. */
    default void awaitReady(String path) {
        for (int i = 0; i < addresses().size(); i++) {
            int index = i;
            Await.until(addresses().get(i) + " is ready", () -> {
                try (RawHttp http = connect(index)) {
                    return http.send(RawHttp.buildGet(path)).status() == 200;
                } catch (IOException e) {
                    return false;
                }
            });
        }
    }

    /** A decorator that sends different requests to the server processes of another {@code BenchSubject}. */
    interface Decorator extends BenchSubject {
        BenchSubject server();

        @Override
        default List<InetSocketAddress> addresses() {
            return server().addresses();
        }

        @Override
        default List<Long> pids() {
            return server().pids();
        }
    }

    static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }
}

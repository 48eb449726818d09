package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import javax.net.SocketFactory;

/** A server under measurement, with one or several processes. */
interface Subject {
    List<InetSocketAddress> addresses();

    List<Long> pids();

    /** Opens a connection to one of the processes, which take turns by the number. */
    default RawHttp connect(int number) throws IOException {
        return new RawHttp(addresses().get(number % addresses().size()), sockets());
    }

    default SocketFactory sockets() {
        return SocketFactory.getDefault();
    }

    /** The request that stores a body for a group. */
    default byte[] push(int group, byte[] body) {
        return RawHttp.withBody("PUT", "/metrics/job/batch/instance/host-" + group, body);
    }

    /** The processor time of all processes so far. */
    default double cpuSeconds() throws IOException {
        double sum = 0;
        for (long pid : pids()) {
            sum += ProcessFigures.cpuSeconds(pid);
        }
        return sum;
    }

    /** Waits until all processes answer a path with 200. */
    default void awaitReady(String path) {
        for (int i = 0; i < addresses().size(); i++) {
            int number = i;
            Waiting.until(addresses().get(i) + " is ready", () -> {
                try (RawHttp http = connect(number)) {
                    return http.send(RawHttp.get(path)).status() == 200;
                } catch (IOException e) {
                    return false;
                }
            });
        }
    }

    /** The processes of another subject, which get other requests. */
    interface WithOtherRequests extends Subject {
        Subject server();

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

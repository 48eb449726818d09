package dev.quorumgate.app.lifecycle;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.SocketFactory;

/**
 * Sends typical client traffic to a node during the AOT training run. Most connections carry a single request. Not
 * thread-safe.
 */
public final class TrainingClient {
    private static final int GROUPS = 200;

    /** Matches an HTTP error status, except 503 and 504, which are expected on a busy machine. */
    private static final Pattern REFUSAL = Pattern.compile("HTTP/1\\.1 (?!20|50[34])\\d+");

    private final SocketFactory sockets;
    private final int port;
    private final SampleRequests kept;
    private final SampleRequests last;
    private int count;

    /**
     * Creates a client for the node at the given loopback port.
     *
     * @param headers extra header lines for every request, each terminated by CRLF
     * @param first the initial request counter, which must differ widely between clients so that they simulate distinct
     *     OTLP processes
     */
    public TrainingClient(SocketFactory sockets, int port, String headers, int first) {
        this.sockets = sockets;
        this.port = port;
        this.kept = new SampleRequests(headers);
        this.last = new SampleRequests(headers + "Connection: close\r\n");
        this.count = first;
    }

    /** Sends each kind of request at least once. */
    public void round() throws IOException {
        for (int i = 0; i < 4; i++) {
            send(last.push("PUT", group(), count));
            send(last.push("POST", group(), count));
            send(last.ping(group()));
            send(last.protobufPush(group()));
            send(last.export(count));
            // Send many requests on one connection, like a load balancer.
            StringBuilder several = new StringBuilder();
            for (int push = 0; push < 20; push++) {
                several.append(kept.push("PUT", group(), count));
            }
            send(several + last.get("/-/ready"));
        }
        send(last.get("/metrics"));
    }

    private int group() {
        return count++ % GROUPS;
    }

    private void send(String requests) throws IOException {
        try (Socket socket = sockets.createSocket(InetAddress.getLoopbackAddress(), port)) {
            socket.setTcpNoDelay(true);
            socket.getOutputStream().write(requests.getBytes(StandardCharsets.ISO_8859_1));
            String responses = new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
            Matcher refusal = REFUSAL.matcher(responses);
            if (refusal.find()) {
                throw new IOException("a node has rejected a request: "
                        + responses.substring(refusal.start()).replaceAll("\\s+", " "));
            }
        }
    }
}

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
    private static final Pattern ERROR_STATUS = Pattern.compile("HTTP/1\\.1 (?!20|50[34])\\d+");

    private final SocketFactory sockets;
    private final int port;
    private final SampleRequests keepAlive;
    private final SampleRequests closing;
    private int count;

    /**
     * Creates a client for the node at the given loopback port.
     *
     * @param headers extra header lines for every request, each terminated by CRLF
     * @param initialCount the initial request counter, which must differ widely between clients so that they simulate
     *     distinct OTLP processes
     */
    public TrainingClient(SocketFactory sockets, int port, String headers, int initialCount) {
        this.sockets = sockets;
        this.port = port;
        this.keepAlive = new SampleRequests(headers);
        this.closing = new SampleRequests(headers + "Connection: close\r\n");
        this.count = initialCount;
    }

    /** Sends each kind of request at least once. */
    public void sendRequestMix() throws IOException {
        for (int i = 0; i < 4; i++) {
            send(closing.buildTextPush("PUT", nextGroupNumber(), count));
            send(closing.buildTextPush("POST", nextGroupNumber(), count));
            send(closing.buildPing(nextGroupNumber()));
            send(closing.buildProtobufPush(nextGroupNumber()));
            send(closing.buildOtlpExport(count));
            // Send many requests on one connection, like a load balancer.
            StringBuilder pipelined = new StringBuilder();
            for (int push = 0; push < 20; push++) {
                pipelined.append(keepAlive.buildTextPush("PUT", nextGroupNumber(), count));
            }
            send(pipelined + closing.buildGet("/-/ready"));
        }
        send(closing.buildGet("/metrics"));
    }

    private int nextGroupNumber() {
        return count++ % GROUPS;
    }

    private void send(String requests) throws IOException {
        try (Socket socket = sockets.createSocket(InetAddress.getLoopbackAddress(), port)) {
            socket.setTcpNoDelay(true);
            socket.getOutputStream().write(requests.getBytes(StandardCharsets.ISO_8859_1));
            String responses = new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
            Matcher errorStatus = ERROR_STATUS.matcher(responses);
            if (errorStatus.find()) {
                throw new IOException("a node has rejected a request: "
                        + responses.substring(errorStatus.start()).replaceAll("\\s+", " "));
            }
        }
    }
}

package dev.quorumgate.http.server.jetty;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.util.Callback;

/** Responds with 400 to clients that send plaintext HTTP to the TLS port, as Go's HTTP server does. */
public final class PlainHttpRefusal extends DetectorConnectionFactory {
    private static final String RESPONSE_HEAD = "HTTP/1.0 400 Bad Request\r\n\r\n";
    private static final String RESPONSE_BODY = "Client sent an HTTP request to an HTTPS server.\n";

    public PlainHttpRefusal(Detecting tls) {
        super(tls);
    }

    @Override
    protected void nextProtocol(Connector connector, EndPoint client, ByteBuffer received) {
        Callback close = Callback.from(client::close, failure -> client.close());
        client.write(close, ByteBuffer.wrap((RESPONSE_HEAD + RESPONSE_BODY).getBytes(StandardCharsets.US_ASCII)));
    }
}

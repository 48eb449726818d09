package dev.quorumgate.http;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.http.MetaData;
import org.eclipse.jetty.http2.ErrorCode;
import org.eclipse.jetty.http2.HTTP2Session;
import org.eclipse.jetty.http2.api.Session;
import org.eclipse.jetty.http2.api.Stream;
import org.eclipse.jetty.http2.client.HTTP2Client;
import org.eclipse.jetty.http2.frames.DataFrame;
import org.eclipse.jetty.http2.frames.Frame;
import org.eclipse.jetty.http2.frames.FrameType;
import org.eclipse.jetty.http2.frames.GoAwayFrame;
import org.eclipse.jetty.http2.frames.HeadersFrame;
import org.eclipse.jetty.http2.frames.ResetFrame;
import org.eclipse.jetty.io.ClientConnector;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/** A test client with a single HTTP/2 connection, whose streams a test can open, finish and reset individually. */
public final class Http2Client implements AutoCloseable {
    /** A generous timeout that only keeps a failing test from hanging. */
    private static final int TIMEOUT_SECONDS = 60;

    private static final int DEFAULT_WINDOW_BYTES = 1 << 16;
    private static final int RESET_BYTES = Frame.HEADER_LENGTH + ResetFrame.RESET_LENGTH;

    private final HTTP2Client client;
    private final int port;
    private final Session session;
    private final CompletableFuture<String> goAway = new CompletableFuture<>();

    /** An HTTP/2 request stream, which records the response status and any reset by the server. */
    public static final class Exchange implements Stream.Listener {
        private final CompletableFuture<Integer> status = new CompletableFuture<>();
        private final CompletableFuture<Integer> reset = new CompletableFuture<>();
        private final CompletableFuture<Stream> stream = new CompletableFuture<>();

        @Override
        public void onHeaders(Stream responseStream, HeadersFrame frame) {
            if (frame.getMetaData() instanceof MetaData.Response response) {
                status.complete(response.getStatus());
            }
        }

        @Override
        public void onReset(Stream closedStream, ResetFrame frame, Callback callback) {
            reset.complete(frame.getError());
            callback.succeeded();
        }

        @Override
        public void onFailure(Stream closedStream, int error, String reason, Throwable failure, Callback callback) {
            status.completeExceptionally(failure);
            callback.succeeded();
        }

        /** Sends a chunk of the request body as a DATA frame. */
        public void send(String data, boolean isLast) {
            Stream openStream = stream.join();
            openStream.data(
                    new DataFrame(openStream.getId(), ByteBuffer.wrap(data.getBytes(StandardCharsets.UTF_8)), isLast),
                    Callback.NOOP);
        }

        /** Cancels the request by resetting its stream. */
        public void cancel() throws Exception {
            Stream openStream = stream.join();
            await(openStream.reset(new ResetFrame(openStream.getId(), ErrorCode.CANCEL_STREAM_ERROR.code)));
        }

        public int awaitStatus() throws Exception {
            return await(status);
        }

        /** Waits until the server resets the stream. */
        public void awaitReset() throws Exception {
            await(reset);
        }

        private static <T> T await(CompletableFuture<T> future) throws Exception {
            return future.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Connects to the server over TLS, without verifying its certificate. */
    public Http2Client(TestServer server) throws Exception {
        this(server, DEFAULT_WINDOW_BYTES);
    }

    /**
     * Connects to the server over TLS, with a custom flow control window.
     *
     * @param windowBytes the stream receive window in bytes; the client accepts no more of each response
     */
    public Http2Client(TestServer server, int windowBytes) throws Exception {
        ClientConnector connector = new ClientConnector();
        connector.setSslContextFactory(new SslContextFactory.Client(true));
        client = new HTTP2Client(connector);
        client.setInitialStreamRecvWindow(windowBytes);
        client.setMaxRequestHeadersSize(1 << 20);
        client.start();
        port = server.port();
        session = Exchange.await(client.connect(
                connector.getSslContextFactory(), new InetSocketAddress("localhost", port), new Session.Listener() {
                    @Override
                    public void onGoAway(Session closingSession, GoAwayFrame frame) {
                        goAway.complete(frame.tryConvertPayload());
                    }
                }));
    }

    /** Opens a stream and sends the request headers. Only the status of the response is read. */
    public Exchange startRequest(String method, String path, boolean hasBody) throws Exception {
        MetaData.Request request = new MetaData.Request(
                method, HttpURI.from("https://localhost:" + port + path), HttpVersion.HTTP_2, HttpFields.EMPTY);
        Exchange exchange = new Exchange();
        exchange.stream.complete(
                Exchange.await(session.newStream(new HeadersFrame(request, null, !hasBody), exchange)));
        return exchange;
    }

    /** Resets the stream of each request, even if it is finished, in a single write. */
    public void reset(List<Exchange> requests) throws Exception {
        ByteBuffer frames = ByteBuffer.allocate(requests.size() * RESET_BYTES);
        for (Exchange request : requests) {
            frames.putInt(ResetFrame.RESET_LENGTH << 8 | FrameType.RST_STREAM.getType());
            frames.put((byte) 0).putInt(request.stream.join().getId()).putInt(ErrorCode.CANCEL_STREAM_ERROR.code);
        }
        Callback.Completable written = new Callback.Completable();
        ((HTTP2Session) session).getEndPoint().write(written, frames.flip());
        Exchange.await(written);
    }

    /** Waits for the server's GOAWAY frame, and returns the reason in the frame. */
    public String awaitGoAway() throws Exception {
        return Exchange.await(goAway);
    }

    /** Aborts the connection without a graceful shutdown. */
    @Override
    public void close() {
        ((HTTP2Session) session).getEndPoint().close();
        LifeCycle.stop(client);
    }
}

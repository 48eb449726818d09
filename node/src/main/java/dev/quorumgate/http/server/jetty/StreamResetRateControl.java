package dev.quorumgate.http.server.jetty;

import java.util.LinkedHashMap;
import java.util.Map;
import org.eclipse.jetty.http2.HTTP2Session;
import org.eclipse.jetty.http2.api.Session;
import org.eclipse.jetty.http2.frames.Frame;
import org.eclipse.jetty.http2.frames.HeadersFrame;
import org.eclipse.jetty.http2.frames.ResetFrame;
import org.eclipse.jetty.http2.server.HTTP2ServerConnectionFactory;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.RateControl;

/**
 * Wraps Jetty's rate control for one HTTP/2 connection, and allows each side to reset a stream once after its response.
 *
 * <p>curl 7.88 resets every stream after a response without a body. Jetty would treat this as a rapid reset attack, and
 * close the connection with all its in-flight pushes. A real attack resets streams before their response, to exceed the
 * concurrent stream limit, and those resets are still rate-limited.
 */
public final class StreamResetRateControl implements RateControl {
    /**
     * The number of finished streams to track. It is several times the concurrent stream limit, because a client may
     * open new streams before resetting finished ones.
     */
    private static final int TRACKED_STREAMS_MAX = 512;

    /**
     * The number of resets per stream that are exempt from rate control. Jetty also counts its own resets, and both
     * sides reset a stream that is rejected before its body has arrived.
     */
    private static final int EXEMPT_RESETS = 2;

    private final RateControl delegate;

    /** The remaining exempt resets by stream ID, oldest response first. */
    private final Map<Integer, Integer> exemptResets = new LinkedHashMap<>();

    /** Signals that a stream's response was sent. A session can reach its rate control only through events. */
    private record ResponseSent(int streamId) {}

    private StreamResetRateControl(RateControl delegate) {
        this.delegate = delegate;
    }

    /** Wraps the rate control of each connection that the factory creates. */
    public static void install(HTTP2ServerConnectionFactory factory) {
        RateControl.Factory original = factory.getRateControlFactory();
        factory.setRateControlFactory(new RateControl.Factory() {
            @Override
            public RateControl newRateControl(EndPoint endPoint) {
                return new StreamResetRateControl(original.newRateControl(endPoint));
            }
        });
        factory.addEventListener(new HTTP2Session.FrameListener() {
            @Override
            public void onOutgoingFrame(Session session, Frame frame) {
                if (frame instanceof HeadersFrame response && session instanceof HTTP2Session http2Session) {
                    http2Session.getParser().rateControlOnEvent(new ResponseSent(response.getStreamId()));
                }
            }
        });
    }

    @Override
    public synchronized boolean onEvent(Object event) {
        if (event instanceof ResponseSent response) {
            exemptResets.put(response.streamId(), EXEMPT_RESETS);
            if (exemptResets.size() > TRACKED_STREAMS_MAX) {
                exemptResets.remove(exemptResets.keySet().iterator().next());
            }
            return true;
        }
        if (event instanceof ResetFrame reset && exemptResets.getOrDefault(reset.getStreamId(), 0) > 0) {
            exemptResets.merge(reset.getStreamId(), -1, Integer::sum);
            return true;
        }
        return delegate.onEvent(event);
    }
}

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
 * Jetty's rate control for one HTTP/2 connection, except that each side may reset a stream once after its response.
 *
 * <p>curl 7.88 resets each stream after a response without a body. Jetty would take that for a rapid reset attack and close the connection,
 * with all pushes in progress. That attack resets streams before their response, to exceed the limit on concurrent streams. Such resets
 * still count.
 */
public final class StreamResetRateControl implements RateControl {
    /** Several times the number of concurrent streams, because a client may open new streams before it resets the finished ones. */
    private static final int REMEMBERED = 512;

    /** Jetty also counts its own resets. Both sides reset a stream that is refused before its body has arrived. */
    private static final int FREE_RESETS = 2;

    private final RateControl others;

    /** The free resets that are left, by the id of the stream, with the oldest response first. */
    private final Map<Integer, Integer> free = new LinkedHashMap<>();

    /** Events are the only way from a session to its rate control. */
    private record Answered(int stream) {}

    private StreamResetRateControl(RateControl others) {
        this.others = others;
    }

    /** Wraps the rate control of each connection that the factory creates. */
    public static void addTo(HTTP2ServerConnectionFactory factory) {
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
                if (frame instanceof HeadersFrame response && session instanceof HTTP2Session own) {
                    own.getParser().rateControlOnEvent(new Answered(response.getStreamId()));
                }
            }
        });
    }

    @Override
    public synchronized boolean onEvent(Object event) {
        if (event instanceof Answered response) {
            free.put(response.stream(), FREE_RESETS);
            if (free.size() > REMEMBERED) {
                free.remove(free.keySet().iterator().next());
            }
            return true;
        }
        if (event instanceof ResetFrame reset && free.getOrDefault(reset.getStreamId(), 0) > 0) {
            free.merge(reset.getStreamId(), -1, Integer::sum);
            return true;
        }
        return others.onEvent(event);
    }
}

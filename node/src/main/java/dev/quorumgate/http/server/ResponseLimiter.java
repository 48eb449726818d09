package dev.quorumgate.http.server;

import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import io.javalin.http.Context;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.eclipse.jetty.util.NanoTime;

/**
 * Limits the number of concurrent streamed responses, each of which occupies a thread. When all slots are taken, aborts
 * the slowest response if it lags too far behind a minimum data rate, so that a slow client does not delay others.
 * Thread-safe.
 */
public final class ResponseLimiter {
    /** The time to send one byte at the minimum data rate of 256 KiB/s. */
    private static final long NANOS_PER_BYTE = Duration.ofSeconds(1).toNanos() / (256 << 10);

    /** How far a client may lag behind the minimum data rate before its response may be aborted. */
    public static final Duration SLOW_AFTER = Duration.ofSeconds(2);

    private static final int PART_BYTES = 64 << 10;

    private interface Sending {
        void run() throws IOException;
    }

    private final int atOnce;
    private final Duration slowAfter;
    private final String responses;
    private final Set<Slot> taken = new LinkedHashSet<>();

    /**
     * Creates a limiter for one kind of response.
     *
     * @param slowAfter how far a client may lag behind the minimum data rate before its response may be aborted
     * @param responses a plural noun for error messages, such as "scrapes"
     */
    public ResponseLimiter(int atOnce, Duration slowAfter, String responses) {
        this.atOnce = atOnce;
        this.slowAfter = slowAfter;
        this.responses = responses;
    }

    /**
     * Acquires a slot for a response that is about to be sent.
     *
     * @throws RequestException with status 503 if no slot is available
     */
    public synchronized Slot take(Context ctx) {
        if (taken.size() == atOnce) {
            Slot slowest = taken.stream()
                    .filter(slot -> slot.isSending && slot.behindNanos() > slowAfter.toNanos())
                    .max(Comparator.comparing(Slot::behindNanos))
                    .orElseThrow(() -> new RequestException(
                            RefusalReason.UNAVAILABLE,
                            "this node is already sending " + atOnce + " other " + responses + "; try again soon"));
            slowest.abort();
        }
        Slot slot = new Slot(ctx);
        taken.add(slot);
        return slot;
    }

    /**
     * A permit to stream one response, closed when the response is sent or aborted. The limiter's lock guards its
     * fields.
     */
    public final class Slot implements AutoCloseable {
        private final Context ctx;
        private boolean isSending;
        private long sendingSince;
        private long behindNanos;

        private Slot(Context ctx) {
            this.ctx = ctx;
        }

        /** Returns the response stream, which measures how fast the client reads. */
        public OutputStream out() throws IOException {
            OutputStream client = ctx.res().getOutputStream();
            return new OutputStream() {
                @Override
                public void write(int b) throws IOException {
                    write(new byte[] {(byte) b}, 0, 1);
                }

                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    for (int from = offset; from < offset + length; from += PART_BYTES) {
                        int start = from;
                        int size = Math.min(offset + length - from, PART_BYTES);
                        send(size, () -> client.write(bytes, start, size));
                    }
                }

                @Override
                public void flush() throws IOException {
                    send(0, client::flush);
                }
            };
        }

        private void send(int bytes, Sending step) throws IOException {
            synchronized (ResponseLimiter.this) {
                isSending = true;
                sendingSince = NanoTime.now();
            }
            try {
                step.run();
            } finally {
                synchronized (ResponseLimiter.this) {
                    isSending = false;
                    behindNanos = Math.max(0, behindNanos + NanoTime.since(sendingSince) - bytes * NANOS_PER_BYTE);
                }
            }
        }

        /** Returns how far the client lags behind the minimum data rate, including the write in progress. */
        private long behindNanos() {
            return behindNanos + NanoTime.since(sendingSince);
        }

        /** Aborts the response, unless it has already completed. Thread-safe. */
        public void abort() {
            synchronized (ResponseLimiter.this) { // once the slot is closed, its connection may serve another request
                if (taken.remove(this)) {
                    PlainResponse.abort(Requests.sent(ctx));
                }
            }
        }

        @Override
        public void close() {
            synchronized (ResponseLimiter.this) {
                taken.remove(this);
            }
        }
    }
}

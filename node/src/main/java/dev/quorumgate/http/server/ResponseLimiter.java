package dev.quorumgate.http.server;

import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import io.javalin.http.Context;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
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
    public static final Duration DEFAULT_LAG_MAX = Duration.ofSeconds(2);

    private static final int CHUNK_BYTES = 64 << 10;

    private final int concurrencyMax;
    private final int waitingMax;
    private final Duration lagMax;
    private final String responseKind;
    private final Set<Slot> activeSlots = new LinkedHashSet<>();
    private int waiting;

    /**
     * Creates a limiter for one kind of response.
     *
     * @param lagMax how far a client may lag behind the minimum data rate before its response may be aborted
     * @param responseKind a plural noun for error messages, such as "scrapes"
     */
    public ResponseLimiter(int concurrencyMax, Duration lagMax, String responseKind) {
        this(concurrencyMax, 0, lagMax, responseKind);
    }

    /** Creates a limiter in which up to {@code waitingMax} requests wait for a slot, for at most {@code lagMax}. */
    public ResponseLimiter(int concurrencyMax, int waitingMax, Duration lagMax, String responseKind) {
        this.waitingMax = waitingMax;
        this.concurrencyMax = concurrencyMax;
        this.lagMax = lagMax;
        this.responseKind = responseKind;
    }

    /**
     * Acquires a slot for a response that is about to be sent.
     *
     * @throws RequestException with status 503 if no slot is available
     */
    public synchronized Slot acquire(Context ctx) {
        if (activeSlots.size() == concurrencyMax
                && waiting < waitingMax
                && findLagging().isEmpty()) {
            awaitFreeSlot();
        }
        if (activeSlots.size() == concurrencyMax) {
            findLagging()
                    .orElseThrow(() -> new RequestException(
                            RefusalReason.UNAVAILABLE,
                            "this node is already sending " + concurrencyMax + " other " + responseKind
                                    + "; try again soon"))
                    .abort();
        }
        Slot slot = new Slot(ctx);
        activeSlots.add(slot);
        return slot;
    }

    private Optional<Slot> findLagging() {
        return activeSlots.stream()
                .filter(slot -> slot.isSending && slot.lagNanos() > lagMax.toNanos())
                .max(Comparator.comparing(Slot::lagNanos));
    }

    private synchronized void awaitFreeSlot() {
        long deadline = NanoTime.now() + lagMax.toNanos();
        waiting++;
        try {
            while (activeSlots.size() == concurrencyMax && NanoTime.until(deadline) > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, NanoTime.until(deadline));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            waiting--;
        }
    }

    /**
     * A permit to stream one response, closed when the response is sent or aborted. The limiter's lock guards its
     * fields.
     */
    public final class Slot implements AutoCloseable {
        private final Context ctx;
        private boolean isSending;
        private long sendStartNanos;
        private long lagNanos;

        private Slot(Context ctx) {
            this.ctx = ctx;
        }

        /** Returns the response stream, which measures how fast the client reads. */
        public OutputStream outputStream() throws IOException {
            OutputStream client = ctx.res().getOutputStream();
            return new OutputStream() {
                @Override
                public void write(int b) throws IOException {
                    write(new byte[] {(byte) b}, 0, 1);
                }

                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    for (int from = offset; from < offset + length; from += CHUNK_BYTES) {
                        int start = from;
                        int size = Math.min(offset + length - from, CHUNK_BYTES);
                        writeAndTrackLag(size, () -> client.write(bytes, start, size));
                    }
                }

                @Override
                public void flush() throws IOException {
                    writeAndTrackLag(0, client::flush);
                }
            };
        }

        private void writeAndTrackLag(int bytes, PlainResponse.WriteAction action) throws IOException {
            synchronized (ResponseLimiter.this) {
                isSending = true;
                sendStartNanos = NanoTime.now();
            }
            try {
                action.run();
            } finally {
                synchronized (ResponseLimiter.this) {
                    isSending = false;
                    lagNanos = Math.max(0, lagNanos + NanoTime.since(sendStartNanos) - bytes * NANOS_PER_BYTE);
                }
            }
        }

        /** Returns how far the client lags behind the minimum data rate, including the write in progress. */
        private long lagNanos() {
            return lagNanos + NanoTime.since(sendStartNanos);
        }

        /** Aborts the response, unless it has already completed. Thread-safe. */
        public void abort() {
            synchronized (ResponseLimiter.this) { // once the slot is closed, its connection may serve another request
                if (activeSlots.remove(this)) {
                    PlainResponse.abort(Requests.originalRequest(ctx));
                }
            }
        }

        @Override
        public void close() {
            synchronized (ResponseLimiter.this) {
                activeSlots.remove(this);
                ResponseLimiter.this.notifyAll();
            }
        }
    }
}

package dev.quorumgate.http.server;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.push.RawBody;
import dev.quorumgate.gateway.request.BodyLimit;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.format.ByteBuilder;
import io.javalin.http.Context;
import io.javalin.http.Header;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.NanoTime;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Reads request bodies asynchronously, without blocking a thread. All bodies share one {@link BodyMemoryBudget}.
 *
 * <p>Jetty's EagerContentHandler, SizeLimitHandler and MinimumDataRateHandler only limit individual requests, so a node
 * would still run out of memory if thousands of clients each sent most of a body and then stalled. Those handlers also
 * read the body of a client that first asks for approval with {@code Expect: 100-continue}.
 */
public final class RequestBodies {
    /** The maximum number of bytes to read and discard from the body of a rejected request. */
    private static final long DISCARDED_MAX = 64 << 20;

    /** The maximum initial buffer size for a body with a declared length. */
    private static final int FIRST_CAPACITY_MAX = 64 << 10;

    /**
     * The maximum size of a tiny body, which is never paused. TCP sends about this much in one burst, so the body has
     * usually arrived with the headers.
     */
    static final int BRIEF_MAX = 16 << 10;

    private static final CompletableFuture<Void> NOW = CompletableFuture.completedFuture(null);

    private static final String ARRIVING = RequestBodies.class.getName();

    /**
     * The minimum rate at which a request body must arrive.
     *
     * @param grace the time allowed for every body, regardless of its size
     * @param bytesPerSecond the average rate required after the grace period
     * @param slowAfter how far a body may lag behind the rate before it may be rejected to free memory for others
     */
    public record Pace(Duration grace, long bytesPerSecond, Duration slowAfter) {
        /** The default rate, which allows about five minutes for an 8 MiB body. */
        public static final Pace DEFAULT = new Pace(Duration.ofSeconds(30), 32 << 10, Duration.ofSeconds(2));

        long nanosFor(long bytes) {
            return TimeUnit.SECONDS.toNanos(1) * bytes / bytesPerSecond;
        }
    }

    private final BodyLimit limit;
    private final BodyMemoryBudget memory;
    private final Pace pace;

    /**
     * Creates the body reader.
     *
     * @param memoryBytes the memory budget shared by all partially received bodies
     */
    public RequestBodies(BodyLimit limit, long memoryBytes, Pace pace) {
        this.limit = limit;
        this.memory = new BodyMemoryBudget(memoryBytes, pace);
        this.pace = pace;
    }

    /**
     * Returns the request's body, which is read on demand. The read completes on a thread that may block. It fails with
     * {@link RequestException} if the body is too large, too slow or incomplete, or if no memory is available.
     */
    public RawBody of(Context ctx) {
        Request request = Requests.sent(ctx);
        return new RawBody(Requests.header(ctx, Header.CONTENT_ENCODING), () -> read(request));
    }

    public BodyLimit limit() {
        return limit;
    }

    public BodyMemoryBudget memory() {
        return memory;
    }

    /**
     * Reserves the initial memory for a body. The request waits for this memory before it gets its queue permit,
     * because a request uses far less memory outside Javalin.
     */
    CompletableFuture<Void> makeRoom(Request request, QueueTicket ticket) {
        long announced = announced(request);
        return isBrief(announced) || announced > limit.bytes()
                ? NOW
                : ticket.body().growTo(firstCapacity(announced), announced);
    }

    private static long announced(Request request) {
        boolean isChunked = request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING); // overrides Content-Length
        boolean isStream = request.getLength() < 0
                && request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_2
                && (request.getMethod().equals("PUT") || request.getMethod().equals("POST"));
        return isChunked || isStream ? BodyMemoryBudget.UNKNOWN : Math.max(0, request.getLength());
    }

    private static boolean isBrief(long announced) {
        return announced != BodyMemoryBudget.UNKNOWN && announced <= BRIEF_MAX;
    }

    private static int firstCapacity(long announced) {
        return (int) Math.min(Math.max(0, announced), FIRST_CAPACITY_MAX);
    }

    private CompletableFuture<ByteBuilder> read(Request request) {
        Optional<QueueTicket> ticket = PushQueueHandler.ticketOf(request);
        long announced = announced(request);
        try {
            ticket.ifPresent(QueueTicket::requireTurn);
        } catch (RequestException full) {
            return CompletableFuture.failedFuture(full);
        }
        if (announced > limit.bytes()) {
            return CompletableFuture.failedFuture(limit.refusal());
        }
        Kept body = new Kept(request, announced, ticket);
        body.run();
        return body.arrived
                .thenCompose(done ->
                        ticket.map(own -> own.resume(body.bytes.length())).orElse(NOW))
                .whenComplete((turn, failure) -> body.reservation.close())
                .thenApply(turn -> body.bytes);
    }

    /**
     * Closes the connection after a request with both {@code Transfer-Encoding} and {@code Content-Length}. A proxy may
     * have used the other header, and would then disagree about where the next request starts.
     */
    public static void closeIfLengthIsAmbiguous(Context ctx) {
        if (ctx.header(Header.TRANSFER_ENCODING) != null && ctx.header(Header.CONTENT_LENGTH) != null) {
            ctx.header(Header.CONNECTION, "close");
        }
    }

    /**
     * Reads and discards the remaining body of a rejected request, while the response is sent. Many clients, including
     * Python's, read the response only after sending the whole body, and would otherwise see a broken pipe instead. If
     * the body does not arrive, Jetty closes the connection.
     */
    public void discardIfRefused(Context ctx) {
        if (ctx.statusCode() < 400) {
            return;
        }
        Request request = Requests.sent(ctx);
        boolean isHeldBack = request.getHeaders().contains(HttpHeader.EXPECT); // the client waits for 100 Continue
        if (!isHeldBack && request.getAttribute(ARRIVING) == null) {
            ctx.future(() -> discard(request, () -> PlainResponse.sendNow(ctx)));
        }
    }

    private CompletableFuture<Void> discard(Request request, Supplier<CompletableFuture<Void>> respond) {
        Discarded body = new Discarded(request, respond);
        body.run();
        return body.arrived
                .exceptionally(failure -> null)
                .thenCompose(done -> body.sent)
                .exceptionally(failure -> null);
    }

    /** Reads one request body chunk by chunk without blocking, and enforces the minimum data rate. */
    private abstract class Arriving implements Runnable {
        final CompletableFuture<Void> arrived = new CompletableFuture<>();
        private final long begun = NanoTime.now();
        private final Request request;
        // Captured up front, because a completed request no longer provides them.
        private final Scheduler scheduler;
        private final Executor pool;
        private long length;
        private boolean hasWaited;
        private boolean isOver;
        private Scheduler.@Nullable Task timer;

        /** A chunk that has been read and is waiting for memory. */
        private Content.@Nullable Chunk held;

        Arriving(Request request) {
            this.request = request;
            this.scheduler = request.getComponents().getScheduler();
            this.pool = request.getComponents().getExecutor();
        }

        /** Consumes a chunk of the body, or throws {@link RequestException} to reject the request. */
        abstract void take(ByteBuffer part);

        /** Called before the reader first waits for data or memory. Part of the body may already have arrived. */
        abstract void beginToWait();

        /**
         * Reserves memory for a chunk, or throws {@link RequestException}. Reading pauses until the future completes.
         */
        CompletableFuture<Void> roomFor(int partBytes) {
            return NOW;
        }

        /** Called before each wait for the client; may throw {@link RequestException}. */
        void awaitClient() {}

        /** Returns the time spent waiting for memory, which does not count toward the body timeout. */
        long pausedNanos() {
            return 0;
        }

        /** Reads the available data. Jetty calls this method again when more data arrives. */
        @Override
        public final void run() {
            Throwable failure = null;
            synchronized (this) {
                if (isOver) {
                    return;
                }
                request.removeAttribute(ARRIVING);
                try {
                    if (!readAvailable()) {
                        return;
                    }
                } catch (Throwable e) { // client errors and internal errors both get a response
                    failure = e;
                }
                isOver = true;
            }
            if (hasWaited) {
                // This Jetty thread must not block, because it reports failed writes only when it is free.
                Throwable reason = failure;
                pool.execute(() -> complete(reason));
            } else {
                complete(failure);
            }
        }

        /** Stops reading, and fails the read with the given cause. */
        final void giveUp(Throwable reason) {
            // Switch threads, because the caller may hold another body's lock.
            pool.execute(() -> {
                synchronized (this) {
                    if (isOver) {
                        return;
                    }
                    isOver = true;
                }
                complete(reason);
            });
        }

        private boolean readAvailable() throws Throwable {
            for (Content.Chunk chunk = held == null ? request.read() : held; chunk != null; chunk = request.read()) {
                if (Content.Chunk.isFailure(chunk)) {
                    throw incomplete(chunk.getFailure());
                }
                held = chunk;
                CompletableFuture<Void> room = roomFor(chunk.remaining());
                if (!room.isDone()) {
                    noteWait();
                    Futures.whenDone(room, (done, failure) -> pool.execute(this));
                    return false;
                }
                held = null;
                length += chunk.remaining();
                try {
                    take(chunk.getByteBuffer());
                } finally {
                    chunk.release();
                }
                if (chunk.isLast()) {
                    return true;
                }
            }
            awaitClient();
            noteWait();
            request.setAttribute(ARRIVING, this);
            request.demand(this);
            return false;
        }

        private void noteWait() {
            if (!hasWaited) {
                hasWaited = true;
                beginToWait();
                watch();
            }
        }

        private synchronized void watch() {
            long left = pace.grace().toNanos() + pace.nanosFor(length) + pausedNanos() - NanoTime.since(begun);
            if (!isOver && left > 0) {
                timer = scheduler.schedule(this::watch, left, TimeUnit.NANOSECONDS);
            } else {
                giveUp(tooSlow());
            }
        }

        private void complete(@Nullable Throwable failure) {
            Scheduler.Task started = timer;
            if (started != null) {
                started.cancel();
            }
            if (held != null) {
                held.release();
            }
            if (failure == null) {
                arrived.complete(null);
            } else {
                arrived.completeExceptionally(failure);
            }
        }
    }

    private final class Kept extends Arriving {
        private final long announced;
        private final Optional<QueueTicket> ticket;
        private final BodyMemoryBudget.Reservation reservation;
        private final long pausedBeforeNanos;
        private ByteBuilder bytes;

        Kept(Request request, long announced, Optional<QueueTicket> ticket) {
            super(request);
            this.announced = announced;
            this.ticket = ticket;
            this.reservation = ticket.map(QueueTicket::body).orElseGet(memory::newReservation);
            this.pausedBeforeNanos = reservation.pausedNanos();
            this.bytes = new ByteBuilder(firstCapacity(announced));
        }

        @Override
        CompletableFuture<Void> roomFor(int partBytes) {
            if (partBytes > limit.bytes() - bytes.length()) {
                throw limit.refusal();
            }
            reservation.received(partBytes);
            return isBrief(announced) ? NOW : reservation.growTo(capacityFor(partBytes), announced);
        }

        /**
         * Returns the buffer capacity needed to append a chunk. A full buffer doubles, up to the body's declared length
         * or the size limit.
         */
        private int capacityFor(int partBytes) {
            int needed = bytes.length() + partBytes;
            int capacity = bytes.array().length;
            long most = announced >= needed ? announced : limit.bytes();
            return needed <= capacity ? capacity : (int) Math.min(most, Math.max(needed, 2L * capacity));
        }

        @Override
        void take(ByteBuffer part) {
            int capacity = capacityFor(part.remaining());
            if (capacity > bytes.array().length) {
                bytes = new ByteBuilder(capacity).append(bytes.array(), 0, bytes.length());
            }
            bytes.append(part);
        }

        @Override
        void beginToWait() {
            ticket.ifPresent(QueueTicket::yieldTurn);
        }

        @Override
        void awaitClient() {
            if (isBrief(announced)) {
                reservation.takeNow(bytes.array().length);
            }
            reservation.awaitClient(this::giveUp);
        }

        @Override
        long pausedNanos() {
            return reservation.pausedNanos() - pausedBeforeNanos;
        }
    }

    private final class Discarded extends Arriving {
        private final Supplier<CompletableFuture<Void>> respond;
        private long left = DISCARDED_MAX;
        private CompletableFuture<Void> sent = CompletableFuture.completedFuture(null);

        Discarded(Request request, Supplier<CompletableFuture<Void>> respond) {
            super(request);
            this.respond = respond;
        }

        @Override
        void take(ByteBuffer part) {
            left -= part.remaining();
            if (left < 0) {
                throw limit.refusal();
            }
        }

        @Override
        void beginToWait() {
            sent = respond.get(); // nothing is buffered, so any number of these bodies may wait
        }
    }

    private static RequestException tooSlow() {
        return new RequestException(RefusalReason.TIMEOUT, "the body arrived too slowly; nothing was stored");
    }

    /**
     * Converts a read failure into an error for the client. The client may still be connected, because a malformed
     * chunk is indistinguishable from a closed connection.
     */
    private static RequestException incomplete(Throwable failure) {
        return RequestFailureHandler.isTimeout(failure)
                ? tooSlow()
                : new RequestException(
                        RefusalReason.MALFORMED,
                        "unexpected EOF: the body ended before the announced length, or its chunks are malformed;"
                                + " nothing was stored");
    }
}

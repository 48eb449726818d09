package dev.quorumgate.http.server;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.text.Reason;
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
    private static final long DISCARDED_BYTES_MAX = 64 << 20;

    /** The maximum initial buffer size for a body with a declared length. */
    private static final int INITIAL_CAPACITY_MAX = 64 << 10;

    /**
     * The maximum size of a tiny body, which is never paused. TCP sends about this much in one burst, so the body has
     * usually arrived with the headers.
     */
    static final int TINY_BODY_BYTES_MAX = 16 << 10;

    private static final CompletableFuture<Void> COMPLETED = CompletableFuture.completedFuture(null);

    private static final String PENDING_READ_ATTRIBUTE = RequestBodies.class.getName();

    /**
     * The minimum rate at which a request body must arrive.
     *
     * @param grace the time allowed for every body, regardless of its size
     * @param bytesPerSecond the average rate required after the grace period
     * @param lagMax how far a body may lag behind the rate before it may be rejected to free memory for others
     */
    public record MinDataRate(Duration grace, long bytesPerSecond, Duration lagMax) {
        /** The default rate, which allows about five minutes for an 8 MiB body. */
        public static final MinDataRate DEFAULT =
                new MinDataRate(Duration.ofSeconds(30), 32 << 10, Duration.ofSeconds(2));

        long transferNanos(long bytes) {
            return TimeUnit.SECONDS.toNanos(1) * bytes / bytesPerSecond;
        }
    }

    private final BodyLimit limit;
    private final BodyMemoryBudget memory;
    private final MinDataRate minDataRate;

    /**
     * Creates the body reader.
     *
     * @param memoryBytes the memory budget shared by all partially received bodies
     */
    public RequestBodies(BodyLimit limit, long memoryBytes, MinDataRate minDataRate) {
        this.limit = limit;
        this.memory = new BodyMemoryBudget(memoryBytes, minDataRate);
        this.minDataRate = minDataRate;
    }

    /**
     * Returns the request's body, which is read on demand. The read completes on a thread that may block. It fails with
     * {@link RequestException} if the body is too large, too slow or incomplete, or if no memory is available.
     */
    public RawBody bodyOf(Context ctx) {
        Request request = Requests.originalRequest(ctx);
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
    CompletableFuture<Void> reserveInitialMemory(Request request, QueuedRequest ticket) {
        long declaredLength = declaredLength(request);
        return isTinyBody(declaredLength) || declaredLength > limit.bytes()
                ? COMPLETED
                : ticket.bodyReservation().growTo(initialCapacity(declaredLength), declaredLength);
    }

    private static long declaredLength(Request request) {
        boolean isChunked = request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING); // overrides Content-Length
        boolean isStream = request.getLength() < 0
                && request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_2
                && (request.getMethod().equals("PUT") || request.getMethod().equals("POST"));
        return isChunked || isStream ? BodyMemoryBudget.UNKNOWN_LENGTH : Math.max(0, request.getLength());
    }

    private static boolean isTinyBody(long declaredLength) {
        return declaredLength != BodyMemoryBudget.UNKNOWN_LENGTH && declaredLength <= TINY_BODY_BYTES_MAX;
    }

    private static int initialCapacity(long declaredLength) {
        return (int) Math.min(Math.max(0, declaredLength), INITIAL_CAPACITY_MAX);
    }

    private CompletableFuture<ByteBuilder> read(Request request) {
        Optional<QueuedRequest> ticket = PushQueueHandler.ticketOf(request);
        long declaredLength = declaredLength(request);
        try {
            ticket.ifPresent(QueuedRequest::throwIfRejected);
        } catch (RequestException queueFull) {
            return CompletableFuture.failedFuture(queueFull);
        }
        if (declaredLength > limit.bytes()) {
            return CompletableFuture.failedFuture(limit.newTooLargeException());
        }
        BufferingReader body = new BufferingReader(request, declaredLength, ticket);
        body.run();
        return body.completion
                .thenCompose(done -> ticket.map(queueTicket -> queueTicket.resume(body.bytes.length()))
                        .orElse(COMPLETED))
                .whenComplete((permit, failure) -> body.reservation.close())
                .thenApply(permit -> body.bytes);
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
    public void discardIfRejected(Context ctx) {
        if (ctx.statusCode() < 400) {
            return;
        }
        Request request = Requests.originalRequest(ctx);
        boolean expectsContinue = request.getHeaders().contains(HttpHeader.EXPECT); // the client waits for 100 Continue
        if (!expectsContinue && request.getAttribute(PENDING_READ_ATTRIBUTE) == null) {
            ctx.future(() -> discard(request, () -> PlainResponse.sendNow(ctx)));
        }
    }

    private CompletableFuture<Void> discard(Request request, Supplier<CompletableFuture<Void>> respond) {
        DiscardingReader body = new DiscardingReader(request, respond);
        body.run();
        return body.completion
                .exceptionally(failure -> null)
                .thenCompose(done -> body.responseSent)
                .exceptionally(failure -> null);
    }

    /** Reads one request body chunk by chunk without blocking, and enforces the minimum data rate. */
    private abstract class BodyReader implements Runnable {
        final CompletableFuture<Void> completion = new CompletableFuture<>();
        private final long startNanos = NanoTime.now();
        private final Request request;
        // Captured up front, because a completed request no longer provides them.
        private final Scheduler scheduler;
        private final Executor pool;
        private long length;
        private boolean hasWaited;
        private boolean isDone;
        private Scheduler.@Nullable Task timer;

        /** A chunk that has been read and is waiting for memory. */
        private Content.@Nullable Chunk pendingChunk;

        BodyReader(Request request) {
            this.request = request;
            this.scheduler = request.getComponents().getScheduler();
            this.pool = request.getComponents().getExecutor();
        }

        /** Consumes a chunk of the body, or throws {@link RequestException} to reject the request. */
        abstract void consumeChunk(ByteBuffer chunk);

        /** Called before the reader first waits for data or memory. Part of the body may already have arrived. */
        abstract void onFirstWait();

        /**
         * Reserves memory for a chunk, or throws {@link RequestException}. Reading pauses until the future completes.
         */
        CompletableFuture<Void> reserveMemory(int chunkBytes) {
            return COMPLETED;
        }

        /** Called before each wait for the client; may throw {@link RequestException}. */
        void onWaitForClient() {}

        /** Returns the time spent waiting for memory, which does not count toward the body timeout. */
        long pausedNanos() {
            return 0;
        }

        /** Reads the available data. Jetty calls this method again when more data arrives. */
        @Override
        public final void run() {
            Throwable failure = null;
            synchronized (this) {
                if (isDone) {
                    return;
                }
                request.removeAttribute(PENDING_READ_ATTRIBUTE);
                try {
                    if (!readAvailable()) {
                        return;
                    }
                } catch (Throwable e) { // client errors and internal errors both get a response
                    failure = e;
                }
                isDone = true;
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
        final void abort(Throwable reason) {
            // Switch threads, because the caller may hold another body's lock.
            pool.execute(() -> {
                synchronized (this) {
                    if (isDone) {
                        return;
                    }
                    isDone = true;
                }
                complete(reason);
            });
        }

        private boolean readAvailable() throws Throwable {
            for (Content.Chunk chunk = pendingChunk == null ? request.read() : pendingChunk;
                    chunk != null;
                    chunk = request.read()) {
                if (Content.Chunk.isFailure(chunk)) {
                    throw incompleteBodyError(chunk.getFailure());
                }
                pendingChunk = chunk;
                CompletableFuture<Void> reserved = reserveMemory(chunk.remaining());
                if (!reserved.isDone()) {
                    recordWait();
                    Futures.whenDone(reserved, (done, failure) -> pool.execute(this));
                    return false;
                }
                pendingChunk = null;
                length += chunk.remaining();
                try {
                    consumeChunk(chunk.getByteBuffer());
                } finally {
                    chunk.release();
                }
                if (chunk.isLast()) {
                    return true;
                }
            }
            onWaitForClient();
            recordWait();
            request.setAttribute(PENDING_READ_ATTRIBUTE, this);
            request.demand(this);
            return false;
        }

        private void recordWait() {
            if (!hasWaited) {
                hasWaited = true;
                onFirstWait();
                checkTimeout();
            }
        }

        private synchronized void checkTimeout() {
            long remainingNanos = minDataRate.grace().toNanos()
                    + minDataRate.transferNanos(length)
                    + pausedNanos()
                    - NanoTime.since(startNanos);
            if (!isDone && remainingNanos > 0) {
                timer = scheduler.schedule(this::checkTimeout, remainingNanos, TimeUnit.NANOSECONDS);
            } else {
                abort(timeoutError());
            }
        }

        private void complete(@Nullable Throwable failure) {
            Scheduler.Task timeoutTask = timer;
            if (timeoutTask != null) {
                timeoutTask.cancel();
            }
            if (pendingChunk != null) {
                pendingChunk.release();
            }
            if (failure == null) {
                completion.complete(null);
            } else {
                completion.completeExceptionally(failure);
            }
        }
    }

    private final class BufferingReader extends BodyReader {
        private final long declaredLength;
        private final Optional<QueuedRequest> ticket;
        private final BodyMemoryBudget.Reservation reservation;
        private final long pausedBeforeNanos;
        private ByteBuilder bytes;

        BufferingReader(Request request, long declaredLength, Optional<QueuedRequest> ticket) {
            super(request);
            this.declaredLength = declaredLength;
            this.ticket = ticket;
            this.reservation = ticket.map(QueuedRequest::bodyReservation).orElseGet(memory::newReservation);
            this.pausedBeforeNanos = reservation.pausedNanos();
            this.bytes = new ByteBuilder(initialCapacity(declaredLength));
        }

        @Override
        CompletableFuture<Void> reserveMemory(int chunkBytes) {
            if (chunkBytes > limit.bytes() - bytes.length()) {
                throw limit.newTooLargeException();
            }
            reservation.recordReceived(chunkBytes);
            return isTinyBody(declaredLength)
                    ? COMPLETED
                    : reservation.growTo(requiredCapacity(chunkBytes), declaredLength);
        }

        /**
         * Returns the buffer capacity needed to append a chunk. A full buffer doubles, up to the body's declared length
         * or the size limit.
         */
        private int requiredCapacity(int chunkBytes) {
            int needed = bytes.length() + chunkBytes;
            int capacity = bytes.array().length;
            long capacityMax = declaredLength >= needed ? declaredLength : limit.bytes();
            return needed <= capacity ? capacity : (int) Math.min(capacityMax, Math.max(needed, 2L * capacity));
        }

        @Override
        void consumeChunk(ByteBuffer chunk) {
            int capacity = requiredCapacity(chunk.remaining());
            if (capacity > bytes.array().length) {
                bytes = new ByteBuilder(capacity).append(bytes.array(), 0, bytes.length());
            }
            bytes.append(chunk);
        }

        @Override
        void onFirstWait() {
            ticket.ifPresent(QueuedRequest::yieldPermit);
        }

        @Override
        void onWaitForClient() {
            if (isTinyBody(declaredLength)) {
                reservation.reserveNow(bytes.array().length);
            }
            reservation.startStallTimer(this::abort);
        }

        @Override
        long pausedNanos() {
            return reservation.pausedNanos() - pausedBeforeNanos;
        }
    }

    private final class DiscardingReader extends BodyReader {
        private final Supplier<CompletableFuture<Void>> respond;
        private long remainingBytes = DISCARDED_BYTES_MAX;
        private CompletableFuture<Void> responseSent = CompletableFuture.completedFuture(null);

        DiscardingReader(Request request, Supplier<CompletableFuture<Void>> respond) {
            super(request);
            this.respond = respond;
        }

        @Override
        void consumeChunk(ByteBuffer chunk) {
            remainingBytes -= chunk.remaining();
            if (remainingBytes < 0) {
                throw limit.newTooLargeException();
            }
        }

        @Override
        void onFirstWait() {
            responseSent = respond.get(); // nothing is buffered, so any number of these bodies may wait
        }
    }

    private static RequestException timeoutError() {
        return new RequestException(RefusalReason.TIMEOUT, "the body arrived too slowly; nothing was stored");
    }

    /**
     * Converts a read failure into an error for the client. The client may still be connected, because a malformed
     * chunk is indistinguishable from a closed connection.
     */
    private static RequestException incompleteBodyError(Throwable failure) {
        return RequestFailureHandler.isTimeout(failure)
                ? timeoutError()
                : new RequestException(
                        RefusalReason.MALFORMED,
                        Reason.of(
                                "unexpected EOF: the body ended before the announced length, or its chunks are malformed; nothing was stored"));
    }
}

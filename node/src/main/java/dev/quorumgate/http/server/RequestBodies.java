package dev.quorumgate.http.server;

import dev.quorumgate.gateway.push.RawBody;
import dev.quorumgate.gateway.request.BodyLimit;
import dev.quorumgate.gateway.request.Reason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.format.ByteBuilder;
import io.javalin.http.Context;
import io.javalin.http.Header;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.NanoTime;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Reads request bodies as they arrive. No thread waits for them, and all of them share a limited amount of memory: when it is used up, the
 * slowest body gives way if it is too slow, and otherwise the one that needs more.
 *
 * <p>Jetty's own handlers for this (EagerContentHandler, SizeLimitHandler, MinimumDataRateHandler) limit each request by itself. But a node
 * runs out of memory by the sum of them, when thousands of clients each send most of a body and then stop. They also read the body of a client
 * that has asked with {@code Expect: 100-continue} whether to send it at all.
 */
public final class RequestBodies {
    /** The rest of a refused body is read up to this size. */
    private static final long DISCARDED_MAX = 64 << 20;

    /** Memory for an announced body is allocated at once up to this size. */
    private static final int FIRST_CAPACITY_MAX = 64 << 10;

    /** The time that a client with a good connection, of 256 KiB per second, needs for a byte. */
    static final long NANOS_PER_BYTE = TimeUnit.SECONDS.toNanos(1) / (256 << 10);

    /** A request, its streams and buffers, before any of its body has arrived. */
    private static final long EACH_BYTES = 16 << 10;

    private static final String ARRIVING = RequestBodies.class.getName();

    /**
     * How slowly bodies may arrive.
     *
     * @param grace time for any body
     * @param bytesPerSecond after that, on average
     * @param slowAfter how far a body may fall behind a good connection; if it is slower, it may be refused in favour of others
     */
    public record Pace(Duration grace, long bytesPerSecond, Duration slowAfter) {
        /** A body of 8 MiB may take five minutes. */
        public static final Pace DEFAULT = new Pace(Duration.ofSeconds(30), 32 << 10, Duration.ofSeconds(2));

        private long nanos(long bytes) {
            return grace.toNanos() + TimeUnit.SECONDS.toNanos(1) * bytes / bytesPerSecond;
        }
    }

    private final BodyLimit limit;
    private final long memoryBytes;
    private final Pace pace;

    /** Bodies that are kept and have not arrived completely. */
    private final Set<Kept> waiting = new LinkedHashSet<>();

    private long waitingBytes;

    /**
     * @param memoryBytes for all bodies that have not arrived completely
     */
    public RequestBodies(BodyLimit limit, long memoryBytes, Pace pace) {
        this.limit = limit;
        this.memoryBytes = memoryBytes;
        this.pace = pace;
    }

    /**
     * The body of a request, which is read on demand. The future of that completes on a thread that may block. It fails with {@link
     * RequestException} if the body is too large, too slow or incomplete, or if there is no memory for it.
     */
    public RawBody of(Context ctx) {
        Request request = Requests.sent(ctx);
        return new RawBody(Requests.header(ctx, Header.CONTENT_ENCODING), () -> read(request));
    }

    private CompletableFuture<ByteBuilder> read(Request request) {
        boolean isChunked = request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING); // then a length does not count
        long announced = isChunked ? 0 : Math.max(0, request.getLength());
        try {
            PushQueueHandler.placeOf(request).ifPresent(PushQueue.Place::requireTurn);
        } catch (RequestException full) {
            return CompletableFuture.failedFuture(full);
        }
        if (announced > limit.bytes()) {
            return CompletableFuture.failedFuture(limit.refusal());
        }
        Kept body = new Kept(request, (int) Math.min(announced, FIRST_CAPACITY_MAX));
        body.run();
        return body.arrived.thenApply(done -> body.bytes);
    }

    /**
     * Closes the connection after a request with two lengths. A proxy may have used the other one, and would take a different byte for the
     * start of the next request.
     */
    public static void closeIfLengthIsAmbiguous(Context ctx) {
        if (ctx.header(Header.TRANSFER_ENCODING) != null && ctx.header(Header.CONTENT_LENGTH) != null) {
            ctx.header(Header.CONNECTION, "close");
        }
    }

    /**
     * Reads the rest of the body of a refused request, and drops it. Many clients, Python's among them, read the response only when they have
     * sent everything, and would otherwise get a broken pipe in its place. The response is sent meanwhile. If the body does not arrive, the
     * web server closes the connection.
     */
    public void discardIfRefused(Context ctx) {
        if (ctx.statusCode() < 400) {
            return;
        }
        Request request = Requests.sent(ctx);
        boolean isHeldBack = request.getHeaders().contains(HttpHeader.EXPECT); // the client waits for 100 Continue
        if (!isHeldBack && request.getAttribute(ARRIVING) == null) {
            ctx.future(() -> discard(request, () -> Answer.sendNow(ctx)));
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

    /** A body on its way. */
    private abstract class Arriving implements Runnable {
        final CompletableFuture<Void> arrived = new CompletableFuture<>();
        final long begun = NanoTime.now();
        private final Request request;
        // Asked for now: a request that is answered has neither.
        private final Scheduler scheduler;
        private final Executor pool;
        private long length;
        private boolean hasWaited;
        private boolean isOver;
        private Scheduler.@Nullable Task timer;

        Arriving(Request request) {
            this.request = request;
            this.scheduler = request.getComponents().getScheduler();
            this.pool = request.getComponents().getExecutor();
        }

        /** Takes a part of the body, or throws {@link RequestException}. */
        abstract void take(ByteBuffer part);

        /** Called before the first wait, with what has arrived so far; may throw {@link RequestException}. */
        abstract void beginToWait();

        /** Called once. */
        void end() {}

        /** Reads what is there. Called again by the web server when there is more. */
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
                        request.setAttribute(ARRIVING, this);
                        request.demand(this);
                        return;
                    }
                } catch (Throwable e) { // of the client, or ours: either way there is a response
                    failure = e;
                }
                isOver = true;
            }
            if (hasWaited) {
                // This is a thread of the web server, which must not block: it reports failed writes only when it is
                // free.
                Throwable reason = failure;
                pool.execute(() -> complete(reason));
            } else {
                complete(failure);
            }
        }

        /** Stops reading. */
        final void giveUp(Throwable reason) {
            // Not on this thread, which may hold the lock of all bodies.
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
            for (Content.Chunk chunk = request.read(); chunk != null; chunk = request.read()) {
                if (Content.Chunk.isFailure(chunk)) {
                    throw incomplete(chunk.getFailure());
                }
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
            if (!hasWaited) {
                hasWaited = true;
                beginToWait();
                watch();
            }
            return false;
        }

        private synchronized void watch() {
            long left = pace.nanos(length) - NanoTime.since(begun);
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
            end();
            if (failure == null) {
                arrived.complete(null);
            } else {
                arrived.completeExceptionally(failure);
            }
        }
    }

    private final class Kept extends Arriving {
        private final ByteBuilder bytes;
        private final Optional<PushQueue.Place> place;
        private long usedBytes;
        private long latest = begun;
        private boolean isWaiting;

        Kept(Request request, int capacity) {
            super(request);
            this.bytes = new ByteBuilder(capacity);
            this.place = PushQueueHandler.placeOf(request);
        }

        @Override
        void take(ByteBuffer part) {
            if (part.remaining() > limit.bytes() - bytes.length()) {
                throw limit.refusal();
            }
            if (isWaiting) {
                use(this, 2L * part.remaining()); // the array doubles when it is full
            }
            bytes.append(part);
        }

        @Override
        void beginToWait() {
            isWaiting = true;
            place.ifPresent(PushQueue.Place::stepAside);
            use(this, EACH_BYTES + Math.max(bytes.array().length, 2L * bytes.length()));
        }

        @Override
        void end() {
            place.ifPresent(own -> own.hold(bytes.length()));
            if (isWaiting) {
                release(this);
            }
        }

        /** How far it is behind a good connection, or the time since the latest part arrived. */
        private long behindNanos() {
            return Math.max(NanoTime.since(begun) - usedBytes / 2 * NANOS_PER_BYTE, NanoTime.since(latest));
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
            sent = respond.get(); // nothing of the body is kept, so any number of them may wait
        }
    }

    /** Gives more memory to a body that waits for the rest of it, or throws {@link RequestException}. */
    private synchronized void use(Kept body, long bytes) {
        waiting.add(body);
        body.usedBytes += bytes;
        body.latest = NanoTime.now();
        waitingBytes += bytes;
        // Small bodies find some room beside large ones.
        long room = body.usedBytes <= memoryBytes / 64 ? memoryBytes / 8 * 9 : memoryBytes;
        while (waitingBytes > room && waiting.size() > 1) {
            Kept slowest = Collections.max(waiting, Comparator.comparing(Kept::behindNanos));
            Kept loser = slowest.behindNanos() > pace.slowAfter.toNanos() ? slowest : body;
            release(loser);
            RequestException refusal = new RequestException(
                    Reason.UNAVAILABLE,
                    "other requests use all memory for slow bodies; nothing was stored, send it again");
            if (loser == body) {
                throw refusal;
            }
            loser.giveUp(refusal);
        }
    }

    /** The memory of the bodies that have not arrived completely. */
    public synchronized long usedBytes() {
        return waitingBytes;
    }

    /** How many bodies have not arrived completely. */
    public synchronized int waiting() {
        return waiting.size();
    }

    private synchronized void release(Kept body) {
        if (waiting.remove(body)) {
            waitingBytes -= body.usedBytes;
            body.usedBytes = 0;
        }
    }

    private static RequestException tooSlow() {
        return new RequestException(Reason.TIMEOUT, "the body arrived too slowly; nothing was stored");
    }

    /** The response to a client that may still be there: a malformed chunk looks just like the end of the connection. */
    private static RequestException incomplete(Throwable failure) {
        return Failures.isTimeout(failure)
                ? tooSlow()
                : new RequestException(
                        Reason.MALFORMED,
                        "unexpected EOF: the body ended before the announced length, or its chunks are malformed;"
                                + " nothing was stored");
    }
}

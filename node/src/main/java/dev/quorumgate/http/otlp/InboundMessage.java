package dev.quorumgate.http.otlp;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.push.RawBody;
import dev.quorumgate.gateway.request.BodyLimit;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.server.BodyMemoryBudget;
import dev.quorumgate.http.server.QueueTicket;
import dev.quorumgate.http.server.ServerLimits;
import dev.quorumgate.metrics.format.ByteBuilder;
import io.grpc.Context;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The request message of one gRPC call while it is being received. Like an HTTP request body, it waits for a memory
 * reservation and for a permit from the push queue. Thread-safe.
 */
final class InboundMessage extends ServerStreamTracer {
    /** The gRPC context key for the current call's message. */
    static final Context.Key<InboundMessage> CURRENT = Context.key("arriving message");

    /** The timeout for receiving the message, excluding time in the push queue. It exceeds the timeout of any SDK. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /**
     * How long a call that has sent only headers keeps its slot in the push queue, unless another request needs the
     * slot.
     */
    private static final Duration PREFIX_TIMEOUT = Duration.ofSeconds(10);

    /** The size of the gRPC message prefix, which holds a compression flag and the message length. */
    private static final int PREFIX_BYTES = 5;

    private static final int BLOCK_BYTES = 8 << 10;

    private final ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);
    private final CompletableFuture<Void> announced = new CompletableFuture<>();
    private final CompletableFuture<ByteBuilder> bytes = new CompletableFuture<>();
    private final BodyMemoryBudget.Reservation memory;
    private final QueueTicket ticket;
    private final BodyLimit limit;
    private final Executor executor;
    private volatile long length;
    private volatile boolean isCompressed;
    private long receivedBytes;
    private boolean isAwaited;

    InboundMessage(ServerLimits limits, Executor executor) {
        this.memory = limits.bodies().memory().newReservation();
        this.ticket = limits.pushes().newTicket(memory, executor);
        this.limit = limits.bodies().limit();
        this.executor = executor;
    }

    QueueTicket ticket() {
        return ticket;
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(CURRENT, this);
    }

    /**
     * Counts the bytes of a data frame, and parses the message prefix. gRPC buffers the frame until the message is
     * requested. Must be called from a single thread.
     */
    void notice(ByteBuffer frame, boolean isLast) {
        synchronized (this) {
            receivedBytes += frame.remaining();
            memory.received(frame.remaining());
            awaitRest();
        }
        while (prefix.hasRemaining() && frame.hasRemaining()) {
            prefix.put(frame.get());
        }
        if (!prefix.hasRemaining()) {
            isCompressed = prefix.get(0) != 0;
            length = Integer.toUnsignedLong(prefix.getInt(1));
            if (length > limit.bytes()) {
                fail(limit.refusal());
            }
            announced.complete(null);
        }
        if (isLast && !isComplete()) {
            end("the call ended before its request was received");
        }
    }

    private synchronized boolean isComplete() {
        return receivedBytes >= PREFIX_BYTES + length;
    }

    private synchronized void awaitRest() {
        if (isAwaited && !isComplete()) {
            memory.awaitClient(this::fail);
        }
    }

    /**
     * Waits for the message prefix, and then reserves memory for the message.
     *
     * @return a future that completes with true once the memory is reserved, or with false if the call must be rejected
     */
    CompletableFuture<Boolean> makeRoom() {
        ticket.offerUntil(announced);
        return announced
                .orTimeout(PREFIX_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .thenCompose(known -> {
                    ticket.announce(length, isCompressed);
                    ticket.buffer(Math.min(length, ServerLimits.STREAM_WINDOW_BYTES));
                    return isComplete() ? announced : memory.growTo(length, length);
                })
                .handle((room, failure) -> {
                    if (failure != null) {
                        fail(Futures.cause(failure));
                    }
                    return !bytes.isDone();
                });
    }

    /**
     * Returns the message as a request body that is read on demand.
     *
     * @param request the callback that requests the message from gRPC
     */
    RawBody body(Runnable request) {
        return new RawBody(isCompressed ? "gzip" : "", () -> {
            ticket.requireTurn();
            if (!bytes.isDone()) {
                yieldTurnUnlessComplete();
                request.run();
            }
            return bytes.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .exceptionallyAsync(InboundMessage::refuse, executor)
                    .thenCompose(all -> ticket.resume(all.length()).thenApply(turn -> all));
        });
    }

    private synchronized void yieldTurnUnlessComplete() {
        if (!isComplete()) {
            isAwaited = true;
            awaitRest();
            ticket.yieldTurn();
        }
    }

    private static ByteBuilder refuse(Throwable failure) {
        throw failure instanceof RequestException refusal
                ? refusal
                : new RequestException(RefusalReason.TIMEOUT, "the request arrived too slowly; nothing was stored");
    }

    /** Copies the message after gRPC has received all of it. */
    void read(InputStream message) {
        ByteBuilder all = new ByteBuilder((int) length);
        byte[] block = new byte[BLOCK_BYTES];
        try {
            for (int count = message.read(block); count >= 0; count = message.read(block)) {
                all.append(block, 0, count);
            }
            bytes.complete(all);
        } catch (IOException e) {
            end("the request cannot be read: " + e.getMessage());
        }
    }

    @Override
    public void streamClosed(Status status) {
        end("the call ended before its request was received");
    }

    /** Rejects the request as malformed, unless the message has already been received. */
    void end(String why) {
        if (!bytes.isDone()) {
            fail(new RequestException(RefusalReason.MALFORMED, why + "; nothing was stored"));
        }
    }

    private void fail(Throwable reason) {
        if (bytes.completeExceptionally(reason)) {
            announced.completeExceptionally(reason);
            memory.close();
        }
    }
}

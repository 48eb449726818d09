package dev.quorumgate.http.otlp;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.push.RawBody;
import dev.quorumgate.gateway.request.BodyLimit;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.server.BodyMemoryBudget;
import dev.quorumgate.http.server.QueuedRequest;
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
    private static final Duration RECEIVE_TIMEOUT = Duration.ofMinutes(1);

    /**
     * How long a call that has sent only headers keeps its slot in the push queue, unless another request needs the
     * slot.
     */
    private static final Duration PREFIX_TIMEOUT = Duration.ofSeconds(10);

    /** The size of the gRPC message prefix, which holds a compression flag and the message length. */
    private static final int PREFIX_BYTES = 5;

    private static final int COPY_BUFFER_BYTES = 8 << 10;

    private final ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);
    private final CompletableFuture<Void> prefixReceived = new CompletableFuture<>();
    private final CompletableFuture<ByteBuilder> bytes = new CompletableFuture<>();
    private final BodyMemoryBudget.Reservation memory;
    private final QueuedRequest ticket;
    private final BodyLimit limit;
    private final Executor executor;
    private volatile long length;
    private volatile boolean isCompressed;
    private long receivedBytes;
    private boolean isWaitingForClient;

    InboundMessage(ServerLimits limits, Executor executor) {
        this.memory = limits.bodies().memory().newReservation();
        this.ticket = limits.pushes().newTicket(memory, executor);
        this.limit = limits.bodies().limit();
        this.executor = executor;
    }

    QueuedRequest ticket() {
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
    void onDataFrame(ByteBuffer frame, boolean isEndOfStream) {
        synchronized (this) {
            receivedBytes += frame.remaining();
            memory.recordReceived(frame.remaining());
            restartStallDetection();
        }
        while (prefix.hasRemaining() && frame.hasRemaining()) {
            prefix.put(frame.get());
        }
        if (!prefix.hasRemaining()) {
            isCompressed = prefix.get(0) != 0;
            length = Integer.toUnsignedLong(prefix.getInt(1));
            if (length > limit.bytes()) {
                fail(limit.newTooLargeException());
            }
            prefixReceived.complete(null);
        }
        if (isEndOfStream && !isFullyReceived()) {
            failUnlessReceived("the call ended before its request was received");
        }
    }

    private synchronized boolean isFullyReceived() {
        return receivedBytes >= PREFIX_BYTES + length;
    }

    private synchronized void restartStallDetection() {
        if (isWaitingForClient && !isFullyReceived()) {
            memory.startStallTimer(this::fail);
        }
    }

    /**
     * Waits for the message prefix, and then reserves memory for the message.
     *
     * @return a future that completes with true once the memory is reserved, or with false if the call must be rejected
     */
    CompletableFuture<Boolean> reserveMemory() {
        ticket.markEvictableUntil(prefixReceived);
        return prefixReceived
                .orTimeout(PREFIX_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .thenCompose(unused -> {
                    ticket.declareBody(length, isCompressed);
                    ticket.reserveBuffer(Math.min(length, ServerLimits.STREAM_WINDOW_BYTES));
                    return isFullyReceived() ? prefixReceived : memory.growTo(length, length);
                })
                .handle((unused, failure) -> {
                    if (failure != null) {
                        fail(Futures.unwrap(failure));
                    }
                    return !bytes.isDone();
                });
    }

    /**
     * Returns the message as a request body that is read on demand.
     *
     * @param requestMessage the callback that requests the message from gRPC
     */
    RawBody toRawBody(Runnable requestMessage) {
        return new RawBody(isCompressed ? "gzip" : "", () -> {
            ticket.throwIfRejected();
            if (!bytes.isDone()) {
                yieldPermitIfIncomplete();
                requestMessage.run();
            }
            return bytes.orTimeout(RECEIVE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .exceptionallyAsync(InboundMessage::rethrowAsRequestException, executor)
                    .thenCompose(content -> ticket.resume(content.length()).thenApply(unused -> content));
        });
    }

    private synchronized void yieldPermitIfIncomplete() {
        if (!isFullyReceived()) {
            isWaitingForClient = true;
            restartStallDetection();
            ticket.yieldPermit();
        }
    }

    private static ByteBuilder rethrowAsRequestException(Throwable failure) {
        throw failure instanceof RequestException refusal
                ? refusal
                : new RequestException(RefusalReason.TIMEOUT, "the request arrived too slowly; nothing was stored");
    }

    /** Copies the message after gRPC has received all of it. */
    void readFrom(InputStream message) {
        ByteBuilder content = new ByteBuilder((int) length);
        byte[] buffer = new byte[COPY_BUFFER_BYTES];
        try {
            for (int count = message.read(buffer); count >= 0; count = message.read(buffer)) {
                content.append(buffer, 0, count);
            }
            bytes.complete(content);
        } catch (IOException e) {
            failUnlessReceived("the request cannot be read: " + e.getMessage());
        }
    }

    @Override
    public void streamClosed(Status status) {
        failUnlessReceived("the call ended before its request was received");
    }

    /** Rejects the request as malformed, unless the message has already been received. */
    void failUnlessReceived(String reason) {
        if (!bytes.isDone()) {
            fail(new RequestException(RefusalReason.MALFORMED, reason + "; nothing was stored"));
        }
    }

    private void fail(Throwable reason) {
        if (bytes.completeExceptionally(reason)) {
            prefixReceived.completeExceptionally(reason);
            memory.close();
        }
    }
}

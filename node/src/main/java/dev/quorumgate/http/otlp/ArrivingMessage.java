package dev.quorumgate.http.otlp;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.push.MemoryBudget;
import dev.quorumgate.gateway.request.BodyLimit;
import dev.quorumgate.gateway.request.Reason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.format.ByteBuilder;
import io.grpc.Context;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The request of one gRPC call on its way. gRPC limits only each message by itself, so this counts the bytes of all calls against one budget as
 * they arrive. Thread-safe.
 */
final class ArrivingMessage extends ServerStreamTracer {
    /** That of the present call. */
    static final Context.Key<ArrivingMessage> CURRENT = Context.key("arriving message");

    /** Longer than the timeout of any SDK. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** A call and its headers, before any of its message has arrived. */
    private static final int EACH_BYTES = 8 << 10;

    private static final int BLOCK_BYTES = 8 << 10;

    private final CompletableFuture<ByteBuilder> bytes = new CompletableFuture<>();
    private final MemoryBudget.Share memory;
    private final BodyLimit limit;
    private long wireBytes;
    private boolean isOver;

    ArrivingMessage(MemoryBudget budget, BodyLimit limit) {
        this.memory = budget.share();
        this.limit = limit;
        Futures.whenDone(bytes.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS), (done, failure) -> release());
        take(EACH_BYTES);
    }

    /** Returns the decompressed message. The future fails with {@link RequestException}, and goes on with this executor. */
    CompletableFuture<ByteBuilder> bytes(Executor executor) {
        return bytes.handleAsync(
                (arrived, failure) -> {
                    if (failure == null) {
                        return arrived;
                    }
                    throw failure instanceof RequestException refusal
                            ? refusal
                            : new RequestException(
                                    Reason.TIMEOUT, "the request arrived too slowly; nothing was stored");
                },
                executor);
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(CURRENT, this);
    }

    /** gRPC calls this on one thread. */
    @Override
    public void inboundWireSize(long more) {
        wireBytes += more;
        if (wireBytes > limit.bytes()) {
            bytes.completeExceptionally(limit.refusal());
        } else {
            take(more);
        }
    }

    /** Reads the message, which gRPC has received completely and decompresses meanwhile. */
    void read(InputStream message) {
        ByteBuilder all = new ByteBuilder(BLOCK_BYTES);
        byte[] block = new byte[BLOCK_BYTES];
        try {
            for (int length = message.read(block); length >= 0 && !bytes.isDone(); length = message.read(block)) {
                if (length > limit.bytes() - all.length()) {
                    bytes.completeExceptionally(limit.refusal());
                }
                take(length);
                all.append(block, 0, length);
            }
            bytes.complete(all);
        } catch (IOException e) {
            end("its compression is invalid: " + e.getMessage());
        }
    }

    @Override
    public void streamClosed(Status status) {
        end("the call has ended before its request");
    }

    /** Gives up, unless the message has arrived. */
    void end(String why) {
        if (!bytes.isDone()) {
            bytes.completeExceptionally(new RequestException(Reason.MALFORMED, why + "; nothing was stored"));
        }
    }

    private void take(long more) {
        try {
            synchronized (this) {
                if (!isOver) {
                    memory.take(more);
                }
            }
        } catch (RequestException e) {
            bytes.completeExceptionally(e);
        }
    }

    private synchronized void release() {
        isOver = true;
        memory.close();
    }
}

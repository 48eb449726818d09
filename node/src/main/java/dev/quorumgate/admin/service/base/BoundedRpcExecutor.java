package dev.quorumgate.admin.service.base;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.grpc.FlowControlledStream;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.Closeable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs admin RPCs on a bounded pool of {@code admin-N} threads, because gRPC's network threads must not block. An RPC
 * is rejected immediately if all threads are busy and the queue is full.
 */
public final class BoundedRpcExecutor implements Closeable {
    private static final int THREADS = 16;
    private static final int QUEUED_MAX = 16;
    /** Limits concurrent long-running RPCs, so that threads remain for other RPCs. */
    private static final int LONG_CALLS_MAX = 4;

    private final ExecutorService executor;
    private final Semaphore longCallPermits = new Semaphore(LONG_CALLS_MAX);
    private final GrpcErrors errors;

    /** Computes the response of a unary RPC within the RPC's deadline. */
    public interface UnaryHandler<A> {
        A run(CallDeadline deadline) throws Exception;
    }

    /** Sends the responses of a server-streaming RPC within the RPC's deadline. */
    public interface StreamingHandler<A> {
        void run(CallDeadline deadline, FlowControlledStream<A> out) throws Exception;
    }

    public BoundedRpcExecutor(GrpcErrors errors) {
        this.errors = errors;
        AtomicInteger threadNumber = new AtomicInteger();
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                THREADS, THREADS, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(QUEUED_MAX), task -> {
                    Thread thread = new Thread(task, "admin-" + threadNumber.incrementAndGet());
                    thread.setDaemon(true);
                    return thread;
                });
        pool.allowCoreThreadTimeOut(true);
        this.executor = pool;
    }

    /** Runs a unary RPC on the pool, and sends the response or error to the observer. */
    public <A> void runUnary(StreamObserver<A> observer, UnaryHandler<A> handler) {
        runStreaming(observer, (deadline, out) -> out.send(handler.run(deadline)));
    }

    /** Runs a server-streaming RPC on the pool, and sends the responses or error to the observer. */
    public <A> void runStreaming(StreamObserver<A> observer, StreamingHandler<A> handler) {
        FlowControlledStream<A> out = new FlowControlledStream<>((ServerCallStreamObserver<A>) observer);
        Runnable task = Context.current().wrap(() -> run(out, handler));
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            out.fail(Status.RESOURCE_EXHAUSTED
                    .withDescription("this node has " + (THREADS + QUEUED_MAX) + " admin calls pending; try again")
                    .withCause(e)
                    .asRuntimeException());
        }
    }

    /**
     * Runs a server-streaming RPC that may take minutes. Rejects the RPC if too many long-running RPCs are in progress.
     */
    public <A> void runLongStreaming(StreamObserver<A> observer, StreamingHandler<A> handler) {
        runStreaming(observer, (deadline, out) -> {
            if (!longCallPermits.tryAcquire()) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription(
                                "this node has " + LONG_CALLS_MAX
                                        + " long-running calls in progress (backups, new members); try again, or use another node")
                        .asRuntimeException();
            }
            try {
                handler.run(deadline, out);
            } finally {
                longCallPermits.release();
            }
        });
    }

    private <A> void run(FlowControlledStream<A> out, StreamingHandler<A> handler) {
        try {
            handler.run(CallDeadline.ofCurrentCall(), out);
            out.complete();
        } catch (FlowControlledStream.CallAbandonedException e) {
            out.failWithDeadlineExceeded();
        } catch (Exception e) {
            out.fail(errors.toGrpcError(Futures.unwrap(e)));
        } catch (Error e) {
            out.fail(errors.toGrpcError(e)); // otherwise the client would keep waiting
            throw e;
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}

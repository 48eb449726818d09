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
    private static final int WAITING = 16;
    /** Limits concurrent long-running RPCs, so that threads remain for other RPCs. */
    private static final int LONG_CALLS = 4;

    private final ExecutorService threads;
    private final Semaphore longCalls = new Semaphore(LONG_CALLS);
    private final GrpcErrors errors;

    /** Computes the response of a unary RPC within the RPC's deadline. */
    public interface Work<A> {
        A run(CallDeadline deadline) throws Exception;
    }

    /** Sends the responses of a server-streaming RPC within the RPC's deadline. */
    public interface StreamingWork<A> {
        void run(CallDeadline deadline, FlowControlledStream<A> out) throws Exception;
    }

    public BoundedRpcExecutor(GrpcErrors errors) {
        this.errors = errors;
        AtomicInteger number = new AtomicInteger();
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                THREADS, THREADS, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(WAITING), task -> {
                    Thread thread = new Thread(task, "admin-" + number.incrementAndGet());
                    thread.setDaemon(true);
                    return thread;
                });
        pool.allowCoreThreadTimeOut(true);
        this.threads = pool;
    }

    /** Runs a unary RPC on the pool, and sends the response or error to the observer. */
    public <A> void answer(StreamObserver<A> observer, Work<A> work) {
        stream(observer, (deadline, out) -> out.send(work.run(deadline)));
    }

    /** Runs a server-streaming RPC on the pool, and sends the responses or error to the observer. */
    public <A> void stream(StreamObserver<A> observer, StreamingWork<A> work) {
        FlowControlledStream<A> out = new FlowControlledStream<>((ServerCallStreamObserver<A>) observer);
        Runnable task = Context.current().wrap(() -> run(out, work));
        try {
            threads.execute(task);
        } catch (RejectedExecutionException e) {
            out.fail(Status.RESOURCE_EXHAUSTED
                    .withDescription("this node has " + (THREADS + WAITING) + " admin calls pending; try again")
                    .withCause(e)
                    .asRuntimeException());
        }
    }

    /**
     * Runs a server-streaming RPC that may take minutes. Rejects the RPC if too many long-running RPCs are in progress.
     */
    public <A> void streamLong(StreamObserver<A> observer, StreamingWork<A> work) {
        stream(observer, (deadline, out) -> {
            if (!longCalls.tryAcquire()) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription(
                                "this node has " + LONG_CALLS
                                        + " long-running calls in progress (backups, new members); try again, or use another node")
                        .asRuntimeException();
            }
            try {
                work.run(deadline, out);
            } finally {
                longCalls.release();
            }
        });
    }

    private <A> void run(FlowControlledStream<A> out, StreamingWork<A> work) {
        try {
            work.run(CallDeadline.ofCall(), out);
            out.complete();
        } catch (FlowControlledStream.NobodyListensException e) {
            out.abandon();
        } catch (Exception e) {
            out.fail(errors.of(Futures.cause(e)));
        } catch (Error e) {
            out.fail(errors.of(e)); // otherwise the client would keep waiting
            throw e;
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}

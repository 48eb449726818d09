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
 * Runs calls on the threads {@code admin-N}, because the network threads must not block. The number of concurrent calls is
 * limited; further ones are refused immediately.
 */
public final class BoundedRpcExecutor implements Closeable {
    private static final int THREADS = 16;
    private static final int WAITING = 16;
    /** Few enough to leave threads for other calls. */
    private static final int LONG_CALLS = 4;

    private final ExecutorService threads;
    private final Semaphore longCalls = new Semaphore(LONG_CALLS);
    private final GrpcErrors errors;

    /** The work of a call, with its time limit. */
    public interface Work<A> {
        A run(CallDeadline deadline) throws Exception;
    }

    /** The work of a call with several responses. */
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

    /** Runs a call with one response. */
    public <A> void answer(StreamObserver<A> observer, Work<A> work) {
        stream(observer, (deadline, out) -> out.send(work.run(deadline)));
    }

    /** Runs a call with several responses. */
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

    /** Like {@link #stream}, for calls that may take minutes. */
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
            out.fail(errors.of(e)); // otherwise the caller would wait in vain
            throw e;
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}

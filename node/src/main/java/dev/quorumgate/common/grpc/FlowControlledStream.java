package dev.quorumgate.common.grpc;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.CancellationException;

/**
 * The response stream of a gRPC call, with backpressure: responses are sent no faster than the client reads them, so
 * only a few are in memory. Not thread-safe.
 */
public final class FlowControlledStream<A> {
    private static final long CHECK_MILLIS = 1000;

    private final ServerCallStreamObserver<A> receiver;
    /**
     * The call's server-side context. Its deadline may differ from the client's, and applies even if the client set
     * none.
     */
    private final Context callContext = Context.current();

    private final Object monitor = new Object();

    /** Thrown when the client has cancelled the call, or the call's deadline has passed. */
    public static final class CallAbandonedException extends CancellationException {
        private static final long serialVersionUID = 1;
    }

    /**
     * Creates the stream. Must be called before the service method returns, because gRPC does not accept handlers
     * afterwards.
     */
    public FlowControlledStream(ServerCallStreamObserver<A> receiver) {
        this.receiver = receiver;
        receiver.setOnReadyHandler(this::wakeSender);
        receiver.setOnCancelHandler(this::wakeSender);
    }

    /** Sends a response, blocking until the client is ready to receive it. */
    public void send(A response) throws InterruptedException {
        synchronized (monitor) {
            while (!receiver.isReady()) {
                if (isAbandoned()) {
                    throw new CallAbandonedException();
                }
                monitor.wait(CHECK_MILLIS);
            }
        }
        receiver.onNext(response);
    }

    /** Returns whether the client has cancelled the call, or the call's deadline has passed. */
    public boolean isAbandoned() {
        return receiver.isCancelled() || callContext.isCancelled();
    }

    /** Closes a call that was interrupted by a {@link CallAbandonedException}. */
    public void failWithDeadlineExceeded() {
        fail(Status.DEADLINE_EXCEEDED
                .withDescription("the client did not read the response before the deadline")
                .asRuntimeException());
    }

    public void complete() {
        if (!receiver.isCancelled()) {
            receiver.onCompleted();
        }
    }

    public void fail(StatusRuntimeException failure) {
        if (!receiver.isCancelled()) {
            receiver.onError(failure);
        }
    }

    private void wakeSender() {
        synchronized (monitor) {
            monitor.notifyAll();
        }
    }
}

package dev.quorumgate.common.grpc;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.CancellationException;

/**
 * The responses of one call. It sends them no faster than the receiver reads them, so only a few are in memory. Used by one
 * thread.
 */
public final class FlowControlledStream<A> {
    private static final long CHECK_MILLIS = 1000;

    private final ServerCallStreamObserver<A> receiver;
    /** The deadline of the call may differ from that of the receiver, which may have none. */
    private final Context call = Context.current();

    private final Object changes = new Object();

    /** The caller has cancelled, or its deadline has passed. */
    public static final class NobodyListensException extends CancellationException {
        private static final long serialVersionUID = 1;
    }

    /** Create it before the method that answers the call returns, because gRPC accepts handlers no later. */
    public FlowControlledStream(ServerCallStreamObserver<A> receiver) {
        this.receiver = receiver;
        receiver.setOnReadyHandler(this::wake);
        receiver.setOnCancelHandler(this::wake);
    }

    /** Waits until the receiver can take another response. */
    public void send(A response) throws InterruptedException {
        synchronized (changes) {
            while (!receiver.isReady()) {
                if (isAbandoned()) {
                    throw new NobodyListensException();
                }
                changes.wait(CHECK_MILLIS);
            }
        }
        receiver.onNext(response);
    }

    /** Whether the caller has cancelled or its deadline has passed. */
    public boolean isAbandoned() {
        return receiver.isCancelled() || call.isCancelled();
    }

    /** Ends a call that was interrupted by a {@link NobodyListensException}. */
    public void abandon() {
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

    private void wake() {
        synchronized (changes) {
            changes.notifyAll();
        }
    }
}

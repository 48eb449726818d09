package dev.quorumgate.cluster.raft.workaround;

import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * A gRPC interceptor for the Raft port that checks each request, and closes the call at the first rejected request
 * before Ratis sees it.
 */
abstract class RequestFilter implements ServerInterceptor {
    /** Returns {@link Status#OK}, or the reason to reject the request. */
    abstract Status check(Object request);

    @Override
    public final <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private Status status = Status.OK;

            @Override
            public void onMessage(Q message) {
                if (!status.isOk()) {
                    return;
                }
                status = check(message);
                if (status.isOk()) {
                    super.onMessage(message);
                } else {
                    call.close(status, new Metadata());
                }
            }

            @Override
            public void onHalfClose() {
                if (status.isOk()) {
                    super.onHalfClose();
                }
            }
        };
    }
}

package dev.quorumgate.common.grpc;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import java.util.function.Supplier;

/**
 * Tags the calls that a node forwards for a client, so that they are forwarded only once. A node rejects a call that
 * was forwarded to a different node ID, because an address may have been reassigned.
 */
public final class ForwardingHeader implements ServerInterceptor {
    private static final Metadata.Key<String> FORWARDED_BY =
            Metadata.Key.of("quorumgate-forwarded-by", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> FORWARDED_TO =
            Metadata.Key.of("quorumgate-forwarded-to", Metadata.ASCII_STRING_MARSHALLER);

    private static final Context.Key<Boolean> IS_FORWARDED = Context.keyWithDefault("forwarded", false);

    private final Supplier<String> localId;

    /**
     * Creates the interceptor.
     *
     * @param localId supplies this node's ID
     */
    public ForwardingHeader(Supplier<String> localId) {
        this.localId = localId;
    }

    /** Returns whether another node forwarded the current call. */
    public static boolean isForwarded() {
        return IS_FORWARDED.get();
    }

    /**
     * Returns a channel that adds the forwarding headers to every call.
     *
     * @param forwarderId the ID of the forwarding node
     * @param targetId the ID of the node that should respond
     */
    public static Channel attachTo(Channel channel, String forwarderId, String targetId) {
        Metadata headers = new Metadata();
        headers.put(FORWARDED_BY, forwarderId);
        headers.put(FORWARDED_TO, targetId);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String targetId = headers.get(FORWARDED_TO);
        if (targetId != null && !targetId.equals(localId.get())) {
            Status refusal = Status.FAILED_PRECONDITION.withDescription("the request was for " + targetId
                    + ", but this node is " + localId.get() + "; the address has been reassigned to this node");
            call.close(refusal, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return headers.containsKey(FORWARDED_BY)
                ? Contexts.interceptCall(Context.current().withValue(IS_FORWARDED, true), call, headers, next)
                : next.startCall(call, headers);
    }
}

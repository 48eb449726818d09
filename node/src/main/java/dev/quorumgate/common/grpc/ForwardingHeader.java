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
    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("quorumgate-forwarded-by", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> MEANT_FOR =
            Metadata.Key.of("quorumgate-forwarded-to", Metadata.ASCII_STRING_MARSHALLER);

    private static final Context.Key<Boolean> IS_FORWARDED = Context.keyWithDefault("forwarded", false);

    private final Supplier<String> self;

    /**
     * Creates the interceptor.
     *
     * @param self supplies this node's ID
     */
    public ForwardingHeader(Supplier<String> self) {
        this.self = self;
    }

    /** Returns whether another node forwarded the current call. */
    public static boolean isForwarded() {
        return IS_FORWARDED.get();
    }

    /**
     * Returns a channel that adds the forwarding headers to every call.
     *
     * @param by the ID of the forwarding node
     * @param to the ID of the node that should respond
     */
    public static Channel marking(Channel channel, String by, String to) {
        Metadata headers = new Metadata();
        headers.put(HEADER, by);
        headers.put(MEANT_FOR, to);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String meantFor = headers.get(MEANT_FOR);
        if (meantFor != null && !meantFor.equals(self.get())) {
            Status refusal = Status.FAILED_PRECONDITION.withDescription("the request was for " + meantFor
                    + ", but this node is " + self.get() + "; the address has been reassigned to this node");
            call.close(refusal, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return headers.containsKey(HEADER)
                ? Contexts.interceptCall(Context.current().withValue(IS_FORWARDED, true), call, headers, next)
                : next.startCall(call, headers);
    }
}

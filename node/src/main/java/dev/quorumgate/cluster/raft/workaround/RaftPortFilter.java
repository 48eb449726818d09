package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.raft.ratis.RatisTls;
import dev.quorumgate.storage.directory.NodeId;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Restricts the Raft port to replication. Ratis would otherwise serve its client and admin protocols to anyone who can
 * connect, allowing them to change the membership or delete the data. The filter also rejects requests addressed to
 * other members, and installs {@link AppendReplyInterceptor}.
 */
public final class RaftPortFilter {
    private static final String REPLICATION = "ratis.grpc.RaftServerProtocolService/";

    private final NodeId self;
    private final Optional<RatisTls> tls;
    private final AppendReplyInterceptor.Log log;
    private final BooleanSupplier waitsForItsVote;

    /**
     * Creates the filter.
     *
     * @param tls the mutual TLS setup, or empty for plaintext
     * @param waitsForItsVote true while the server is blocked because its {@link VoteFile} cannot be written
     */
    public RaftPortFilter(
            NodeId self, Optional<RatisTls> tls, AppendReplyInterceptor.Log log, BooleanSupplier waitsForItsVote) {
        this.waitsForItsVote = waitsForItsVote;
        this.self = self;
        this.tls = tls;
        this.log = log;
    }

    /**
     * Builds the Ratis server parameters that install TLS and all interceptors.
     *
     * @param isAside true while this node is fenced, and may only receive log entries and snapshots
     */
    public Parameters parameters(BooleanSupplier isAside, VotingPeriod voting) {
        SelfFencing isolation = SelfFencing.install(self, isAside);
        Parameters parameters = new Parameters();
        tls.ifPresent(each -> each.set(parameters));
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, (builder, types) -> {
            tls.ifPresent(each -> each.set(builder));
            return builder.intercept(new AppendReplyInterceptor(log))
                    .intercept(voting)
                    .intercept(new RecipientCheck(self))
                    .intercept(isolation)
                    .intercept(new Gate());
        });
        return parameters;
    }

    private final class Gate implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            if (!call.getMethodDescriptor().getFullMethodName().startsWith(REPLICATION)) {
                return refuse(
                        call,
                        Status.PERMISSION_DENIED.withDescription("this port serves replication between members only"));
            }
            // Each call would occupy another thread until the disk has space again.
            return waitsForItsVote.getAsBoolean()
                    ? refuse(call, Status.UNAVAILABLE.withDescription("member " + self + " cannot write its term"))
                    : next.startCall(call, headers);
        }
    }

    private static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, Status why) {
        call.close(why, new Metadata());
        return new ServerCall.Listener<>() {};
    }
}

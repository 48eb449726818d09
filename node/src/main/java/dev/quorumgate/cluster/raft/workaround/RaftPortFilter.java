package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.raft.ratis.RatisTls;
import dev.quorumgate.common.grpc.LocalCallers;
import dev.quorumgate.common.grpc.TcpSegmentLimit;
import dev.quorumgate.storage.directory.NodeId;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;
import org.apache.ratis.thirdparty.io.netty.channel.unix.IntegerUnixChannelOption;

/**
 * Restricts the Raft port to replication. Ratis would otherwise serve its client and admin protocols to anyone who can
 * connect, allowing them to change the membership or delete the data. The filter also rejects requests addressed to
 * other members, and installs the interceptors of the other workarounds.
 *
 * <p>Remove this class when Ratis can disable these protocols, and no other workaround needs an interceptor.
 */
public final class RaftPortFilter {
    private static final String REPLICATION_SERVICE = "ratis.grpc.RaftServerProtocolService/";

    private final NodeId self;
    private final Optional<RatisTls> tls;
    private final Supplier<Optional<RaftServer.Division>> server;
    private final AppendReplyInterceptor.LogIndexes log;
    private final LongSupplier currentTerm;
    private final BooleanSupplier isVoteWriteBlocked;

    /**
     * Creates the filter.
     *
     * @param tls the mutual TLS setup, or empty for plaintext
     * @param server the local server, or empty while it has no log
     * @param isVoteWriteBlocked true while the server is blocked because its {@link VoteFile} cannot be written
     */
    public RaftPortFilter(
            NodeId self,
            Optional<RatisTls> tls,
            Supplier<Optional<RaftServer.Division>> server,
            AppendReplyInterceptor.LogIndexes log,
            LongSupplier currentTerm,
            BooleanSupplier isVoteWriteBlocked) {
        this.currentTerm = currentTerm;
        this.isVoteWriteBlocked = isVoteWriteBlocked;
        this.self = self;
        this.tls = tls;
        this.server = server;
        this.log = log;
    }

    /**
     * Builds the Ratis server parameters that install TLS, the {@link TcpSegmentLimit} and all interceptors.
     *
     * @param localCallers who may call a plaintext port on a loopback address
     * @param isFenced true while this node is fenced, and may only receive log entries and snapshots
     */
    public Parameters buildServerParameters(
            InetSocketAddress listener,
            LocalCallers localCallers,
            BooleanSupplier isFenced,
            VotingPeriod votingPeriod) {
        SelfFencing fencing = SelfFencing.install(self, isFenced);
        Parameters parameters = new Parameters();
        tls.ifPresent(each -> each.configureClient(parameters));
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, (builder, types) -> {
            tls.ifPresent(each -> each.configureServer(builder));
            if (Epoll.isAvailable() && TcpSegmentLimit.isNeededFor(listener)) {
                builder.withOption(
                        new IntegerUnixChannelOption(
                                TcpSegmentLimit.NAME, TcpSegmentLimit.LEVEL, TcpSegmentLimit.OPTION),
                        TcpSegmentLimit.BYTES);
            }
            builder.intercept(new AppendReplyInterceptor(log, System::nanoTime))
                    .intercept(votingPeriod)
                    .intercept(new SnapshotChunkCheck(server, log::flushIndex))
                    .intercept(new DeposedLeaderCheck(currentTerm))
                    .intercept(new AppendOrder()) // runs before the checks above, so that their results stay valid
                    .intercept(new RecipientCheck(self))
                    .intercept(fencing)
                    .intercept(new ReplicationOnlyInterceptor());
            if (tls.isEmpty() && localCallers.appliesTo(listener)) {
                LocalCallerFilter filter = new LocalCallerFilter(localCallers);
                builder.addTransportFilter(filter).intercept(filter); // the last interceptor runs first
            }
            return builder;
        });
        return parameters;
    }

    private final class ReplicationOnlyInterceptor implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            if (!call.getMethodDescriptor().getFullMethodName().startsWith(REPLICATION_SERVICE)) {
                return rejectCall(
                        call,
                        Status.PERMISSION_DENIED.withDescription("this port serves replication between members only"));
            }
            // Each call would occupy another thread until the disk has space again.
            return isVoteWriteBlocked.getAsBoolean()
                    ? rejectCall(call, Status.UNAVAILABLE.withDescription("member " + self + " cannot write its term"))
                    : next.startCall(call, headers);
        }
    }

    private static <Q> ServerCall.Listener<Q> rejectCall(ServerCall<Q, ?> call, Status status) {
        call.close(status, new Metadata());
        return new ServerCall.Listener<>() {};
    }
}

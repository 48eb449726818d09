package dev.quorumgate.cluster.peer;

import dev.quorumgate.cluster.model.GroupDigest;
import dev.quorumgate.cluster.raft.base.PeerRequests;
import dev.quorumgate.cluster.raft.base.ProposeResult;
import dev.quorumgate.cluster.raft.base.ReadIndexResult;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.grpc.FlowControlledStream;
import dev.quorumgate.proto.peer.CurrentTermReply;
import dev.quorumgate.proto.peer.CurrentTermRequest;
import dev.quorumgate.proto.peer.DigestsReply;
import dev.quorumgate.proto.peer.DigestsRequest;
import dev.quorumgate.proto.peer.GreetReply;
import dev.quorumgate.proto.peer.GreetRequest;
import dev.quorumgate.proto.peer.IsMemberReply;
import dev.quorumgate.proto.peer.IsMemberRequest;
import dev.quorumgate.proto.peer.JoinReply;
import dev.quorumgate.proto.peer.JoinRequest;
import dev.quorumgate.proto.peer.LoginAgesReply;
import dev.quorumgate.proto.peer.LoginAgesRequest;
import dev.quorumgate.proto.peer.MarkReply;
import dev.quorumgate.proto.peer.MarkRequest;
import dev.quorumgate.proto.peer.PeerServiceGrpc;
import dev.quorumgate.proto.peer.ProposeReply;
import dev.quorumgate.proto.peer.ProposeRequest;
import dev.quorumgate.proto.peer.ReadIndexReply;
import dev.quorumgate.proto.peer.ReadIndexRequest;
import dev.quorumgate.proto.peer.ReportRequest;
import dev.quorumgate.proto.peer.TellRemovedReply;
import dev.quorumgate.proto.peer.TellRemovedRequest;
import dev.quorumgate.proto.peer.Unconfirmed;
import dev.quorumgate.storage.codec.Proposal;
import dev.quorumgate.storage.directory.NodeId;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The gRPC service that handles requests from other nodes. */
public final class PeerEndpoint extends PeerServiceGrpc.PeerServiceImplBase implements Closeable {
    private static final int PROPOSE_THREADS = 4;
    private static final long TIMEOUT_MILLIS_MAX = 60_000;
    private static final long RESPONSE_MARGIN_MILLIS = 100;
    private static final int DIGEST_STREAMS_MAX = 4;

    private final Supplier<String> clusterId;
    private final BootstrapHandshake handshake;
    private final PeerRequests requests;
    private final ReportSource reports;
    private final PeerNotifications notifications;
    private final UnaryOperator<List<Long>> loginAges;
    private final ExecutorService proposeExecutor;
    private final Semaphore digestPermits = new Semaphore(DIGEST_STREAMS_MAX);

    /**
     * Creates the service.
     *
     * @param clusterId supplies this node's cluster ID, or an empty string while the ID is unknown
     * @param requests handles all requests except handshakes and status reports
     * @param reports provides this node's status report
     * @param notifications receives the notifications that other nodes attach to their report requests
     * @param loginAges maps the fingerprints of pushes to the nanoseconds since they last arrived with credentials
     */
    public PeerEndpoint(
            Supplier<String> clusterId,
            BootstrapHandshake handshake,
            PeerRequests requests,
            ReportSource reports,
            PeerNotifications notifications,
            UnaryOperator<List<Long>> loginAges) {
        this.clusterId = clusterId;
        this.handshake = handshake;
        this.requests = requests;
        this.reports = reports;
        this.notifications = notifications;
        this.loginAges = loginAges;
        AtomicInteger threadCount = new AtomicInteger();
        // Validating a large batch is slow, so it must not run on a network thread.
        this.proposeExecutor = Executors.newFixedThreadPool(PROPOSE_THREADS, task -> {
            Thread thread = new Thread(task, "peer-propose-" + threadCount.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        });
    }

    @Override
    public void close() {
        proposeExecutor.shutdown();
    }

    @Override
    public void greet(GreetRequest request, StreamObserver<GreetReply> observer) {
        try {
            respond(observer, handshake.handleRequest(request), null);
        } catch (IOException e) {
            respond(observer, null, e);
        }
    }

    @Override
    public void propose(ProposeRequest request, StreamObserver<ProposeReply> observer) {
        if (!rejectIfOtherCluster(request.getClusterId(), observer)) {
            Proposal proposal = new Proposal(
                    new Proposal.Id(request.getClientId(), request.getCallId()),
                    request.getEntry().toByteArray());
            Context call = Context.current();
            Duration timeout = remainingTimeout();
            CompletableFuture<ProposeResult> proposed = CompletableFuture.completedFuture(proposal)
                    .thenComposeAsync(
                            batch -> call.isCancelled()
                                    ? CompletableFuture.completedFuture(
                                            new ProposeResult.NotAppended("the caller canceled the request"))
                                    : requests.propose(batch, request.getMayHandOn() ? timeout : Duration.ZERO),
                            // canceling the call also cancels a forwarded batch
                            Context.currentContextExecutor(proposeExecutor));
            Futures.whenDone(
                    proposed, (result, failure) -> respond(observer, result == null ? null : toProto(result), failure));
        }
    }

    @Override
    public void readIndex(ReadIndexRequest request, StreamObserver<ReadIndexReply> observer) {
        if (!rejectIfOtherCluster(request.getClusterId(), observer)) {
            Futures.whenDone(
                    requests.readIndex(),
                    (result, failure) -> respond(observer, result == null ? null : toProto(result), failure));
        }
    }

    @Override
    public void currentTerm(CurrentTermRequest request, StreamObserver<CurrentTermReply> observer) {
        if (validateRecipient(request.getClusterId(), request.getPeerId(), observer)) {
            Optional<Long> term = requests.currentTerm();
            respond(
                    observer,
                    term.map(each -> CurrentTermReply.newBuilder().setTerm(each).build())
                            .orElse(null),
                    new IllegalStateException("Raft is not running on this node"));
        }
    }

    @Override
    public void join(JoinRequest request, StreamObserver<JoinReply> observer) {
        parseOrReject(() -> requests.join(request), observer)
                .ifPresent(joined -> Futures.whenDone(joined, (reply, failure) -> respond(observer, reply, failure)));
    }

    @Override
    public void tellRemoved(TellRemovedRequest request, StreamObserver<TellRemovedReply> observer) {
        if (!rejectIfOtherCluster(request.getClusterId(), observer)) {
            parseOrReject(() -> NodeId.of(request.getPeerId()), observer).ifPresent(id -> {
                requests.notifyRemoved(id, request.getConfigurationIndex(), request.getBy());
                respond(observer, TellRemovedReply.getDefaultInstance(), null);
            });
        }
    }

    @Override
    public void isMember(IsMemberRequest request, StreamObserver<IsMemberReply> observer) {
        if (!rejectIfOtherCluster(request.getClusterId(), observer)) {
            parseOrReject(() -> NodeId.of(request.getPeerId()), observer)
                    .ifPresent(id -> respond(
                            observer,
                            requests.isMember(id).orElse(null),
                            new IllegalStateException("this node has no committed configuration")));
        }
    }

    private static ReportSource.Attachment attachmentOf(ReportRequest request) {
        if (request.getWithOutdatedLogins()) {
            return ReportSource.Attachment.OUTDATED_LOGINS;
        }
        return request.getWithRefusedPushes() ? ReportSource.Attachment.REFUSED_PUSHES : ReportSource.Attachment.NONE;
    }

    @Override
    public void report(ReportRequest request, StreamObserver<dev.quorumgate.proto.admin.NodeReport> observer) {
        if (validateRecipient(request.getClusterId(), request.getPeerId(), observer)) {
            if (request.getLeaderTerm() > 0) {
                notifications.onPushAdmissionDecision(request.getPushesRefused(), request.getLeaderTerm());
            }
            if (!request.getLeaderless().isEmpty()) {
                parseOrReject(() -> NodeId.of(request.getLeaderless()), observer)
                        .ifPresent(notifications::onLeaderlessMember);
            }
            if (!request.getExiting().isEmpty()) {
                parseOrReject(() -> NodeId.of(request.getExiting()), observer)
                        .ifPresent(member -> notifications.onMemberExiting(member, request.getExitReason()));
            }
            Futures.whenDone(
                    reports.reportWhenApplied(request.getAppliedIndex(), attachmentOf(request), remainingTimeout()),
                    (report, failure) -> respond(observer, report == null ? null : report.message(), failure));
        }
    }

    @Override
    public void loginAges(LoginAgesRequest request, StreamObserver<LoginAgesReply> observer) {
        if (!rejectIfOtherCluster(request.getClusterId(), observer)) {
            List<Long> ages = loginAges.apply(request.getFingerprintsList());
            respond(observer, LoginAgesReply.newBuilder().addAllAgeNanos(ages).build(), null);
        }
    }

    @Override
    public void mark(MarkRequest request, StreamObserver<MarkReply> observer) {
        if (!rejectIfOtherCluster(request.getClusterId(), observer)) {
            Futures.whenDone(
                    CompletableFuture.completedFuture(request)
                            .thenComposeAsync(ignored -> requests.appendBarrier(), proposeExecutor),
                    (index, failure) -> respond(
                            observer,
                            index == null
                                    ? null
                                    : MarkReply.newBuilder().setIndex(index).build(),
                            failure));
        }
    }

    @Override
    public void digests(DigestsRequest request, StreamObserver<DigestsReply> observer) {
        if (rejectIfOtherCluster(request.getClusterId(), observer)) {
            return;
        }
        Optional<Iterator<GroupDigest>> digests = requests.groupDigests(request.getIndex());
        if (digests.isEmpty()) {
            observer.onError(Status.FAILED_PRECONDITION
                    .withDescription("this node has not retained its state at log index " + request.getIndex())
                    .asRuntimeException());
            return;
        }
        if (!digestPermits.tryAcquire()) {
            observer.onError(Status.RESOURCE_EXHAUSTED
                    .withDescription("other consistency checks are already running on this node; try again")
                    .asRuntimeException());
            return;
        }
        FlowControlledStream<DigestsReply> out =
                new FlowControlledStream<>((ServerCallStreamObserver<DigestsReply>) observer);
        // Sending blocks while the receiver is slow.
        Thread thread = new Thread(() -> sendDigests(digests.get(), out), "peer-digests");
        thread.setDaemon(true);
        thread.start();
    }

    private void sendDigests(Iterator<GroupDigest> digests, FlowControlledStream<DigestsReply> out) {
        try {
            DigestStream.send(digests, out);
        } finally {
            digestPermits.release();
        }
    }

    /** Returns the time until the current RPC's deadline, less a margin for sending the response. */
    private static Duration remainingTimeout() {
        Deadline deadline = Context.current().getDeadline();
        long millis = deadline == null ? 0 : deadline.timeRemaining(TimeUnit.MILLISECONDS) - RESPONSE_MARGIN_MILLIS;
        return Duration.ofMillis(Math.max(0, Math.min(millis, TIMEOUT_MILLIS_MAX)));
    }

    private boolean rejectIfOtherCluster(String callerClusterId, StreamObserver<?> observer) {
        if (callerClusterId.equals(clusterId.get())) {
            return false;
        }
        observer.onError(Status.FAILED_PRECONDITION
                .withDescription(
                        clusterId.get().isEmpty()
                                ? "this node is still waiting to bootstrap"
                                : "this node belongs to cluster " + clusterId.get() + ", not " + callerClusterId
                                        + ", or is still waiting to bootstrap")
                .asRuntimeException());
        return true;
    }

    /**
     * Returns the result of parsing a request. If the request is invalid, fails the RPC with the reason and returns
     * empty.
     */
    private static <T> Optional<T> parseOrReject(Supplier<T> parser, StreamObserver<?> observer) {
        try {
            return Optional.of(parser.get());
        } catch (IllegalArgumentException e) {
            observer.onError(
                    Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asRuntimeException());
            return Optional.empty();
        }
    }

    private boolean validateRecipient(String callerClusterId, String recipientId, StreamObserver<?> observer) {
        if (rejectIfOtherCluster(callerClusterId, observer)) {
            notifications.onForeignClusterRequest(callerClusterId, recipientId);
            return false;
        }
        return !rejectIfOtherRecipient(recipientId, observer);
    }

    /**
     * Fails the RPC and returns true if it is addressed to another member. An empty node at a lost member's address
     * must not be mistaken for that member.
     */
    private boolean rejectIfOtherRecipient(String recipientId, StreamObserver<?> observer) {
        if (recipientId.equals(requests.id().toString())) {
            return false;
        }
        observer.onError(Status.FAILED_PRECONDITION
                .withDescription("this is member " + requests.id() + ", not " + recipientId)
                .asRuntimeException());
        return true;
    }

    private static <T> void respond(StreamObserver<T> observer, @Nullable T reply, @Nullable Throwable failure) {
        if (reply == null) {
            observer.onError(
                    Status.UNAVAILABLE.withDescription(String.valueOf(failure)).asRuntimeException());
        } else {
            observer.onNext(reply);
            observer.onCompleted();
        }
    }

    private static ProposeReply toProto(ProposeResult result) {
        ProposeReply.Builder reply = ProposeReply.newBuilder();
        if (result instanceof ProposeResult.Applied applied) {
            reply.setOutcomes(applied.outcomes());
        } else if (result instanceof ProposeResult.NotAppended notAppended) {
            reply.setNotAppended(notAppended.reason());
        } else if (result instanceof ProposeResult.Unknown unknown) {
            reply.setUnknown(unknown.reason());
        } else if (result instanceof ProposeResult.Unreadable unreadable) {
            reply.setUnreadable(unreadable.reason());
        } else if (result instanceof ProposeResult.NoSpace noSpace) {
            reply.setNoSpace(noSpace.reason());
        }
        return reply.build();
    }

    private static ReadIndexReply toProto(ReadIndexResult result) {
        ReadIndexReply.Builder reply = ReadIndexReply.newBuilder();
        if (result instanceof ReadIndexResult.Confirmed confirmed) {
            reply.setIndex(confirmed.index());
        } else if (result instanceof ReadIndexResult.Unconfirmed unconfirmed) {
            reply.setUnconfirmed(Unconfirmed.newBuilder()
                    .setReason(unconfirmed.reason())
                    .addAllSilentMembers(unconfirmed.unreachableMembers()));
        }
        return reply.build();
    }
}

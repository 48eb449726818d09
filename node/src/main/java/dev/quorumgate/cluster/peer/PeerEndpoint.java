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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The gRPC service that handles requests from other nodes. */
public final class PeerEndpoint extends PeerServiceGrpc.PeerServiceImplBase implements Closeable {
    private static final int PROPOSING_THREADS = 4;
    private static final long TIMEOUT_MILLIS_MAX = 60_000;
    private static final long RESPONSE_MILLIS = 100;
    private static final int DIGESTS_AT_A_TIME = 4;

    private final Supplier<String> clusterId;
    private final BootstrapHandshake handshake;
    private final PeerRequests requests;
    private final ReportSource reports;
    private final PeerNotifications notifications;
    private final ExecutorService proposing;
    private final Semaphore digesting = new Semaphore(DIGESTS_AT_A_TIME);

    /**
     * Creates the service.
     *
     * @param clusterId supplies this node's cluster ID, or an empty string while the ID is unknown
     * @param requests handles all requests except handshakes and status reports
     * @param reports provides this node's status report
     * @param notifications receives the notifications that other nodes attach to their report requests
     */
    public PeerEndpoint(
            Supplier<String> clusterId,
            BootstrapHandshake handshake,
            PeerRequests requests,
            ReportSource reports,
            PeerNotifications notifications) {
        this.clusterId = clusterId;
        this.handshake = handshake;
        this.requests = requests;
        this.reports = reports;
        this.notifications = notifications;
        AtomicInteger number = new AtomicInteger();
        // Validating a large batch is slow, so it must not run on a network thread.
        this.proposing = Executors.newFixedThreadPool(PROPOSING_THREADS, task -> {
            Thread thread = new Thread(task, "peer-propose-" + number.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        });
    }

    @Override
    public void close() {
        proposing.shutdown();
    }

    @Override
    public void greet(GreetRequest request, StreamObserver<GreetReply> observer) {
        try {
            answer(observer, handshake.greet(request), null);
        } catch (IOException e) {
            answer(observer, null, e);
        }
    }

    @Override
    public void propose(ProposeRequest request, StreamObserver<ProposeReply> observer) {
        if (!isForeign(request.getClusterId(), observer)) {
            Proposal proposal = new Proposal(
                    new Proposal.Id(request.getClientId(), request.getCallId()),
                    request.getEntry().toByteArray());
            Context call = Context.current();
            Duration timeout = timeout();
            CompletableFuture<ProposeResult> proposed = CompletableFuture.completedFuture(proposal)
                    .thenComposeAsync(
                            each -> call.isCancelled()
                                    ? CompletableFuture.completedFuture(
                                            new ProposeResult.NotAppended("the caller canceled the request"))
                                    : requests.propose(each, request.getMayHandOn() ? timeout : Duration.ZERO),
                            // canceling the call also cancels a forwarded batch
                            Context.currentContextExecutor(proposing));
            Futures.whenDone(
                    proposed, (result, failure) -> answer(observer, result == null ? null : reply(result), failure));
        }
    }

    @Override
    public void readIndex(ReadIndexRequest request, StreamObserver<ReadIndexReply> observer) {
        if (!isForeign(request.getClusterId(), observer)) {
            Futures.whenDone(
                    requests.readIndex(),
                    (result, failure) -> answer(observer, result == null ? null : reply(result), failure));
        }
    }

    @Override
    public void currentTerm(CurrentTermRequest request, StreamObserver<CurrentTermReply> observer) {
        if (isForThisMember(request.getClusterId(), request.getPeerId(), observer)) {
            Optional<Long> term = requests.currentTerm();
            answer(
                    observer,
                    term.map(each -> CurrentTermReply.newBuilder().setTerm(each).build())
                            .orElse(null),
                    new IllegalStateException("Raft is not running on this node"));
        }
    }

    @Override
    public void join(JoinRequest request, StreamObserver<JoinReply> observer) {
        readable(() -> requests.join(request), observer)
                .ifPresent(joined -> Futures.whenDone(joined, (reply, failure) -> answer(observer, reply, failure)));
    }

    @Override
    public void tellRemoved(TellRemovedRequest request, StreamObserver<TellRemovedReply> observer) {
        if (!isForeign(request.getClusterId(), observer)) {
            readable(() -> NodeId.of(request.getPeerId()), observer).ifPresent(id -> {
                requests.notifyRemoved(id, request.getConfigurationIndex(), request.getBy());
                answer(observer, TellRemovedReply.getDefaultInstance(), null);
            });
        }
    }

    @Override
    public void isMember(IsMemberRequest request, StreamObserver<IsMemberReply> observer) {
        if (!isForeign(request.getClusterId(), observer)) {
            readable(() -> NodeId.of(request.getPeerId()), observer)
                    .ifPresent(id -> answer(
                            observer,
                            requests.isMember(id).orElse(null),
                            new IllegalStateException("this node has no committed configuration")));
        }
    }

    @Override
    public void report(ReportRequest request, StreamObserver<dev.quorumgate.proto.admin.NodeReport> observer) {
        if (isForThisMember(request.getClusterId(), request.getPeerId(), observer)) {
            if (request.getLeaderTerm() > 0) {
                notifications.pushesRefused(request.getPushesRefused(), request.getLeaderTerm());
            }
            if (!request.getLeaderless().isEmpty()) {
                readable(() -> NodeId.of(request.getLeaderless()), observer).ifPresent(notifications::leaderless);
            }
            if (!request.getExiting().isEmpty()) {
                readable(() -> NodeId.of(request.getExiting()), observer)
                        .ifPresent(member -> notifications.exits(member, request.getExitReason()));
            }
            if (request.hasHoldsTheSame()) {
                notifications.compared(request.getHoldsTheSame(), request.getComparedIndex());
            }
            Futures.whenDone(
                    reports.at(request.getAppliedIndex(), request.getWithRefusedPushes(), timeout()),
                    (report, failure) -> answer(observer, report == null ? null : report.message(), failure));
        }
    }

    @Override
    public void mark(MarkRequest request, StreamObserver<MarkReply> observer) {
        if (!isForeign(request.getClusterId(), observer)) {
            Futures.whenDone(
                    CompletableFuture.completedFuture(request).thenComposeAsync(any -> requests.mark(), proposing),
                    (index, failure) -> answer(
                            observer,
                            index == null
                                    ? null
                                    : MarkReply.newBuilder().setIndex(index).build(),
                            failure));
        }
    }

    @Override
    public void digests(DigestsRequest request, StreamObserver<DigestsReply> observer) {
        if (isForeign(request.getClusterId(), observer)) {
            return;
        }
        Optional<Iterator<GroupDigest>> digests = requests.digests(request.getIndex());
        if (digests.isEmpty()) {
            observer.onError(Status.FAILED_PRECONDITION
                    .withDescription("this node has not retained its state at log index " + request.getIndex())
                    .asRuntimeException());
            return;
        }
        if (!digesting.tryAcquire()) {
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
            digesting.release();
        }
    }

    /** Returns the time until the current RPC's deadline, less a margin for sending the response. */
    private static Duration timeout() {
        Deadline deadline = Context.current().getDeadline();
        long millis = deadline == null ? 0 : deadline.timeRemaining(TimeUnit.MILLISECONDS) - RESPONSE_MILLIS;
        return Duration.ofMillis(Math.max(0, Math.min(millis, TIMEOUT_MILLIS_MAX)));
    }

    private boolean isForeign(String callersCluster, StreamObserver<?> observer) {
        if (callersCluster.equals(clusterId.get())) {
            return false;
        }
        observer.onError(Status.FAILED_PRECONDITION
                .withDescription(
                        clusterId.get().isEmpty()
                                ? "this node is still waiting to bootstrap"
                                : "this node belongs to cluster " + clusterId.get() + ", not " + callersCluster
                                        + ", or is still waiting to bootstrap")
                .asRuntimeException());
        return true;
    }

    /**
     * Returns the result of parsing a request. If the request is invalid, fails the RPC with the reason and returns
     * empty.
     */
    private static <T> Optional<T> readable(Supplier<T> reading, StreamObserver<?> observer) {
        try {
            return Optional.of(reading.get());
        } catch (IllegalArgumentException e) {
            observer.onError(
                    Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asRuntimeException());
            return Optional.empty();
        }
    }

    private boolean isForThisMember(String callersCluster, String meant, StreamObserver<?> observer) {
        if (isForeign(callersCluster, observer)) {
            notifications.askedByAnotherCluster(callersCluster, meant);
            return false;
        }
        return !isForAnother(meant, observer);
    }

    /**
     * Fails the RPC and returns true if it is addressed to another member. An empty node at a lost member's address
     * must not be mistaken for that member.
     */
    private boolean isForAnother(String meant, StreamObserver<?> observer) {
        if (meant.isEmpty() || meant.equals(requests.id().toString())) {
            return false;
        }
        observer.onError(Status.FAILED_PRECONDITION
                .withDescription("this is member " + requests.id() + ", not " + meant)
                .asRuntimeException());
        return true;
    }

    private static <T> void answer(StreamObserver<T> observer, @Nullable T reply, @Nullable Throwable failure) {
        if (reply == null) {
            observer.onError(
                    Status.UNAVAILABLE.withDescription(String.valueOf(failure)).asRuntimeException());
        } else {
            observer.onNext(reply);
            observer.onCompleted();
        }
    }

    private static ProposeReply reply(ProposeResult result) {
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

    private static ReadIndexReply reply(ReadIndexResult result) {
        ReadIndexReply.Builder reply = ReadIndexReply.newBuilder();
        if (result instanceof ReadIndexResult.Confirmed confirmed) {
            reply.setIndex(confirmed.index());
        } else if (result instanceof ReadIndexResult.Unconfirmed unconfirmed) {
            reply.setUnconfirmed(Unconfirmed.newBuilder()
                    .setReason(unconfirmed.reason())
                    .addAllSilentMembers(unconfirmed.silentMembers()));
        }
        return reply.build();
    }
}

package dev.quorumgate.cluster.alarms;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ForeignMembership;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.TableRoom;
import dev.quorumgate.storage.folder.NodeId;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs once a second. If this node leads, it asks the other voters for their reports, decides whether pushes can be stored, tells the voters
 * the result, compares their clocks, and transfers leadership if another node should lead. Every node also asks members for reports, so that
 * one which lost its disk learns that it belongs to a cluster; see {@link ForeignMembership}. All state belongs to the thread {@code leader-round}.
 */
public final class LeaderRound {
    private static final Duration TIMEOUT = Duration.ofMillis(900);

    /** After this time a voter counts as silent. A single late answer does not matter. */
    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final NodeId self;
    private final ClusterPeers peers;
    private final Supplier<NodeReport.Disk> disk;
    private final LeaderWatch leaders;
    private final AlarmBoard board;
    private final PushAdmission admission;
    private final ClockWatch clocks;
    private final Clock clock;
    private final LongSupplier nanos;
    private final Executor thread;
    private final DrainedLeaderTransfer transfer;

    private final Map<NodeId, Known> known = new HashMap<>();

    /** The highest log format that each member without a vote reads. One that has never answered this leader holds no format back. */
    private final Map<NodeId, Integer> formatsOfNonVoters = new HashMap<>();

    /** The last known heap of each other member. It also counts while the member is down, because it will return. */
    private final Map<NodeId, NodeReport.Heap> heaps = new HashMap<>();

    /** The first room that this leader found in the log. A later one may be small only because a heap was tight for a moment. */
    private TableRoom inheritedRoom = TableRoom.UNLIMITED;

    private boolean leads;
    private long leadsSinceNanos;

    private record Known(NodeReport report, long atNanos) {}

    public LeaderRound(
            NodeId self,
            ClusterPeers peers,
            Leaderless leaderless,
            Supplier<NodeReport.Disk> disk,
            LeaderWatch leaders,
            AlarmBoard board,
            PushAdmission admission,
            Clock clock,
            LongSupplier nanos,
            Executor thread) {
        this.nanos = nanos;
        this.thread = thread;
        this.self = self;
        this.peers = peers;
        this.disk = disk;
        this.leaders = leaders;
        this.board = board;
        this.admission = admission;
        this.clocks = new ClockWatch(self.name(), board);
        this.clock = clock;
        this.transfer = new DrainedLeaderTransfer(peers, leaderless, nanos, thread);
    }

    private void round() {
        if (peers.leads() != leads) {
            leads = !leads;
            leadsSinceNanos = nanos.getAsLong();
            transfer.begin();
            known.clear();
            formatsOfNonVoters.clear();
            heaps.clear();
            inheritedRoom = TableRoom.UNLIMITED;
        }
        clocks.keepOnly(answering().map(Known::report).map(LeaderRound::name).collect(Collectors.toSet()));
        leaders.check(peers.leader().map(Member::id), peers.isAside() ? List.of() : peers.voters());
        decide();
        if (leads) {
            askAll();
            transferIfNeeded();
        }
        askOtherMembers();
    }

    /** Each member asks all others. So it knows their health and their addresses before it needs them. */
    private void askOtherMembers() {
        List<Member> alreadyAsked = leads ? peers.voters() : List.of();
        for (Member member : peers.members()) {
            if (!alreadyAsked.contains(member) && !member.id().equals(self)) {
                Futures.whenDone(peers.ask(member, false, 0, TIMEOUT), (report, failure) -> {
                    if (report != null) {
                        leaders.answered(member.id(), report.role());
                    }
                    thread.execute(() -> takeFormat(member, report));
                });
            }
        }
    }

    private void takeFormat(Member member, @Nullable NodeReport report) {
        if (report == null) {
            formatsOfNonVoters.putIfAbsent(member.id(), Integer.MAX_VALUE);
        } else {
            formatsOfNonVoters.put(member.id(), report.logFormatMax());
            report.heap().ifPresent(heap -> heaps.put(member.id(), heap));
        }
        limitEntries();
    }

    /** Runs a round now instead of within a second. */
    public void checkNow() {
        thread.execute(this::round);
    }

    /** Whether the clock of another node was right at the latest comparison. Also true without a recent one. */
    public boolean isClockRight(String member) {
        return clocks.isRight(member);
    }

    private void transferIfNeeded() {
        transfer.check(answering().map(Known::report).toList());
    }

    /** The last reports of the other voters that answered recently. */
    private Stream<Known> answering() {
        long now = nanos.getAsLong();
        return peers.voters().stream()
                .filter(voter -> !voter.id().equals(self))
                .flatMap(voter -> Optional.ofNullable(known.get(voter.id())).stream())
                .filter(each -> now - each.atNanos <= SILENT_NANOS);
    }

    private static String name(NodeReport report) {
        return report.self().name();
    }

    private void askAll() {
        for (Member member : peers.voters()) {
            if (!member.id().equals(self)) {
                ask(member);
            }
        }
    }

    private void ask(Member member) {
        Instant sent = clock.instant();
        long sentNanos = nanos.getAsLong();
        Futures.whenDone(
                peers.ask(member, admission.refusesPushesBecause().isPresent(), peers.term(), TIMEOUT),
                (report, failure) -> {
                    if (report != null) {
                        Duration way = Duration.ofNanos(nanos.getAsLong() - sentNanos);
                        thread.execute(() -> take(member, report, sent, way));
                    }
                });
    }

    private void take(Member member, NodeReport report, Instant sent, Duration way) {
        if (!leads) {
            return;
        }
        leaders.answered(member.id(), report.role());
        known.put(member.id(), new Known(report, nanos.getAsLong()));
        report.heap().ifPresent(heap -> heaps.put(member.id(), heap));
        clocks.compare(member.name(), sent, report.clock(), way);
        boolean refusedBefore = admission.refusesPushesBecause().isPresent();
        decide();
        transferIfNeeded();
        if (admission.refusesPushesBecause().isPresent() != refusedBefore) {
            askAll(); // tells them now: a node with a full disk stops unless it knows that pushes are refused
        }
    }

    private void decide() {
        admission.decide(leads ? DiskSpacePolicy.refusal(voters()) : Optional.empty());
        fitTables();
        limitEntries();
    }

    /** A member that has not answered this leader may be the smallest. So the room does not grow until all have. */
    private void fitTables() {
        List<NodeId> others = peers.members().stream()
                .map(Member::id)
                .filter(id -> !id.equals(self))
                .toList();
        heaps.keySet().retainAll(others);
        if (!leads || inheritedRoom.equals(TableRoom.UNLIMITED)) {
            inheritedRoom = peers.tableRoom();
        }
        admission.fitTables(
                List.copyOf(heaps.values()), heaps.size() == others.size() ? TableRoom.UNLIMITED : inheritedRoom);
    }

    /** Limits the size and the format of log entries to what all members support. This waits until all members that are not silent have answered. Versions that do not report their limits all have the same ones. */
    private void limitEntries() {
        List<NodeId> nonVoters = nonVoters();
        if (!leads
                || !formatsOfNonVoters.keySet().containsAll(nonVoters)
                || voters().stream()
                        .anyMatch(voter -> !voter.silent() && voter.disk().isEmpty())) {
            admission.forgetEntryLimits();
            return;
        }
        Optional<NodeReport> smallest = known.values().stream()
                .map(Known::report)
                .filter(report -> report.entryBytesMax() > 0)
                .min(Comparator.comparing(NodeReport::entryBytesMax));
        List<NodeReport> answers = answering().map(Known::report).toList();
        boolean isComplete =
                answers.size() == peers.voters().size() - 1 && answers.stream().noneMatch(this::mayBeRolledBack);
        admission.limitEntries(new PushAdmission.EntryLimit(
                smallest.map(NodeReport::entryBytesMax).orElse(Integer.MAX_VALUE),
                smallest.map(LeaderRound::name).orElse(self.name()),
                isComplete ? commonFormat(answers, nonVoters) : 0));
        peers.recordFormat();
    }

    /**
     * An upgraded voter answers before it has opened its data. If that fails, it needs the old version and the old format.
     * A new cluster does not wait for this, because it would refuse its first requests.
     */
    private boolean mayBeRolledBack(NodeReport voter) {
        return voter.role() == RaftStatus.Role.NONE && peers.recordedFormat() > LogFormat.READ_BY_ALL;
    }

    /** A member without a vote takes pushes too, and would stop at an entry that it cannot read. */
    private int commonFormat(List<NodeReport> ofVoters, List<NodeId> nonVoters) {
        return IntStream.concat(
                        ofVoters.stream().mapToInt(NodeReport::logFormatMax),
                        nonVoters.stream().mapToInt(id -> formatsOfNonVoters.getOrDefault(id, 0)))
                .min()
                .orElse(Integer.MAX_VALUE);
    }

    private List<NodeId> nonVoters() {
        List<Member> voters = peers.voters();
        return peers.members().stream()
                .filter(member -> !voters.contains(member) && !member.id().equals(self))
                .map(Member::id)
                .toList();
    }

    private List<DiskSpacePolicy.Voter> voters() {
        long now = nanos.getAsLong();
        return peers.voters().stream()
                .map(voter -> voter.id().equals(self) ? own() : voter(voter, now))
                .toList();
    }

    private DiskSpacePolicy.Voter own() {
        return new DiskSpacePolicy.Voter(
                self.name(),
                board.has(Alarm.Kind.NOSPACE, self.name()),
                board.has(Alarm.Kind.NOMEMORY, self.name()),
                false,
                Optional.of(disk.get()));
    }

    private DiskSpacePolicy.Voter voter(Member voter, long now) {
        Known latest = known.get(voter.id());
        long heardNanos = latest == null ? leadsSinceNanos : latest.atNanos;
        return new DiskSpacePolicy.Voter(
                voter.name(),
                latest != null && latest.report.has(Alarm.Kind.NOSPACE),
                latest != null && latest.report.has(Alarm.Kind.NOMEMORY),
                now - heardNanos > SILENT_NANOS,
                Optional.ofNullable(latest).map(each -> each.report.disk()));
    }
}

package dev.quorumgate.cluster.model;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.proto.admin.Role;
import dev.quorumgate.proto.admin.StatusReply;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The status reports of all members, collected at one time. The membership is the newest configuration that any member
 * knows.
 *
 * @param silent the failure reason for each member that returned no report
 */
public record ClusterView(
        ClusterConfiguration configuration, Map<NodeId, NodeReport> reports, Map<NodeId, String> silent) {
    /** The prefix of the reason for rejecting pushes without a quorum. The CLI of any version recognizes it. */
    public static final String NO_MAJORITY = "no majority";

    /** The maximum number of log entries by which a healthy member may lag. */
    private static final long LAG_MAX = 1000;

    private static final long UNKNOWN = -1;

    /** Fetches a member's status report. */
    public interface Asking {
        CompletableFuture<NodeReport> ask(Member member, Duration timeout);
    }

    /** A member's status report, or the reason why the request failed. */
    private record Response(NodeId id, Optional<NodeReport> report, String silentBecause) {}

    /**
     * Collects the status reports of all members in parallel. Each member responds once it has applied the given log
     * index, or shortly before the timeout. The future never fails, and any thread may complete it.
     */
    public static CompletableFuture<ClusterView> gather(ClusterAdmin admin, long appliedIndex, Duration time) {
        return gather(admin.configuration(), (member, left) -> admin.reportOf(member, appliedIndex, left), time);
    }

    /**
     * Collects the status reports of the known members, and then of any members that a newer reported configuration
     * adds.
     */
    static CompletableFuture<ClusterView> gather(ClusterConfiguration known, Asking asking, Duration time) {
        long begun = System.nanoTime();
        return ask(asking, known.all(), time).thenCompose(first -> {
            ClusterConfiguration newest = newest(known, first);
            List<Member> unasked = newest.all().stream()
                    .filter(member -> first.stream().noneMatch(response -> response.id.equals(member.id())))
                    .toList();
            Duration left = time.minusNanos(System.nanoTime() - begun);
            return ask(asking, unasked, left.isNegative() ? Duration.ZERO : left)
                    .thenApply(second -> of(newest, first, second));
        });
    }

    private static CompletableFuture<List<Response>> ask(Asking asking, List<Member> members, Duration time) {
        List<CompletableFuture<Response>> responses = members.stream()
                .map(member -> asking.ask(member, time)
                        .handle((report, failure) -> new Response(
                                member.id(),
                                Optional.ofNullable(report),
                                failure == null
                                        ? "it does not respond"
                                        : String.valueOf(Futures.cause(failure).getMessage()))))
                .toList();
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApply(
                        done -> responses.stream().map(CompletableFuture::join).toList());
    }

    private static ClusterConfiguration newest(ClusterConfiguration known, List<Response> responses) {
        return responses.stream()
                .flatMap(response -> response.report.stream())
                .map(NodeReport::configuration)
                .filter(each -> each.index() > known.index())
                .max(Comparator.comparingLong(ClusterConfiguration::index))
                .orElse(known);
    }

    private static ClusterView of(ClusterConfiguration configuration, List<Response> first, List<Response> second) {
        Map<NodeId, NodeReport> reports = new TreeMap<>();
        Map<NodeId, String> silent = new TreeMap<>();
        for (List<Response> responses : List.of(first, second)) {
            for (Response response : responses) {
                response.report.ifPresentOrElse(
                        report -> reports.put(response.id, report),
                        () -> silent.put(response.id, response.silentBecause));
            }
        }
        return new ClusterView(configuration, reports, silent);
    }

    public Optional<NodeReport> of(NodeId id) {
        return Optional.ofNullable(reports.get(id));
    }

    /**
     * Returns whether a member counts towards the quorum: it responds, runs Raft, is not impaired, does not lag far
     * behind, and has free disk space.
     */
    public boolean isHealthy(NodeId id) {
        return takesPart(id) && !isFull(id);
    }

    private boolean takesPart(NodeId id) {
        return of(id).filter(report -> report.isRunning()
                        && !report.has(Alarm.Kind.IMPAIRED)
                        && report.appliedIndex() + LAG_MAX >= commitIndex())
                .isPresent();
    }

    private boolean isFull(NodeId id) {
        return takesPart(id)
                && of(id).filter(report -> report.has(Alarm.Kind.NOSPACE)).isPresent();
    }

    /** Returns the healthy, undrained voters that can replace the leader, highest applied index first. */
    public List<NodeId> candidates(NodeId leader) {
        return configuration.voters().stream()
                .map(Member::id)
                .filter(id -> !id.equals(leader) && isHealthy(id))
                .flatMap(id -> of(id).stream())
                .filter(report -> !report.drained())
                .sorted(Comparator.comparingLong(NodeReport::appliedIndex).reversed())
                .map(report -> report.self().id())
                .toList();
    }

    /** Returns the refused pushes that all members have reported, newest first. */
    public List<RefusedPush> refusedPushes() {
        return reports.values().stream()
                .flatMap(report -> report.refusedPushes().stream())
                .sorted(Comparator.comparing(RefusedPush::time).reversed())
                .toList();
    }

    /** Returns the refused pushes of a job, or of all jobs if the name is empty. */
    public List<RefusedPush> refusedPushes(String job) {
        return refusedPushes().stream()
                .filter(push -> job.isEmpty() || push.job().equals(job))
                .toList();
    }

    public List<String> silentNames() {
        return silent.keySet().stream().map(NodeId::name).sorted().toList();
    }

    public QuorumSafety safety() {
        return QuorumSafety.of(configuration.voters(), this::isHealthy, this::isFull);
    }

    /**
     * Returns the failure tolerance like {@link #safety}, but also counts voters with a {@code NO_LEADER} or
     * {@code TWO_LEADERS} alarm as unhealthy.
     */
    public QuorumSafety safetyInService() {
        return QuorumSafety.of(
                configuration.voters(),
                id -> isHealthy(id)
                        && of(id).filter(report ->
                                        report.has(Alarm.Kind.NO_LEADER) || report.has(Alarm.Kind.TWO_LEADERS))
                                .isEmpty());
    }

    public boolean hasSeveralLeaders() {
        return reports.values().stream()
                        .filter(report -> report.role() == RaftStatus.Role.LEADER)
                        .count()
                > 1;
    }

    /** Returns the highest commit index that any member reports, or -1 without reports. */
    public long commitIndex() {
        return reports.values().stream()
                .mapToLong(NodeReport::commitIndex)
                .max()
                .orElse(-1);
    }

    /** Returns the highest Raft term that any member reports, or 0 without reports. */
    public long term() {
        return reports.values().stream().mapToLong(NodeReport::term).max().orElse(0);
    }

    /** Returns the leader's status report. If several members claim leadership, the highest term wins. */
    public Optional<NodeReport> leader() {
        return reports.values().stream()
                .filter(report -> report.role() == RaftStatus.Role.LEADER)
                .max(Comparator.comparingLong(NodeReport::term));
    }

    /**
     * Returns why the cluster rejects pushes, or empty if it is not known to reject them.
     *
     * @param isLeaderConfirmed true if a quorum has just confirmed the leader
     */
    public Optional<String> pushesRefusedBecause(boolean isLeaderConfirmed) {
        return !isLeaderConfirmed && !configuration.voters().isEmpty()
                ? Optional.of(NO_MAJORITY + " confirms a leader")
                : leader().flatMap(NodeReport::pushesRefusedBecause);
    }

    /**
     * Builds the rows of the status table: the members sorted by name, then this node if it is not a member, then the
     * joining nodes known to the leader.
     *
     * @param own this node's status report
     */
    public List<StatusReply.Row> rows(NodeReport own) {
        List<StatusReply.Row> rows = new ArrayList<>();
        configuration.all().stream()
                .sorted(Comparator.comparing(Member::name))
                .forEach(member -> rows.add(row(member)));
        if (!configuration.has(own.self().id())) {
            rows.add(waiting(own.message()));
        }
        leader().map(NodeReport::waiting)
                .orElse(List.of())
                .forEach(node -> rows.add(waiting(dev.quorumgate.proto.admin.NodeReport.newBuilder()
                        .setMember(node.toMessage())
                        .build())));
        return rows;
    }

    private static StatusReply.Row waiting(dev.quorumgate.proto.admin.NodeReport report) {
        return StatusReply.Row.newBuilder()
                .setReport(report.toBuilder().setRole(Role.WAITING))
                .setLagEntries(UNKNOWN)
                .setLastContactMillis(UNKNOWN)
                .build();
    }

    private StatusReply.Row row(Member member) {
        Optional<NodeReport> report = of(member.id());
        StatusReply.Row.Builder row = StatusReply.Row.newBuilder()
                .setReport(report.map(NodeReport::message)
                        .orElseGet(() -> dev.quorumgate.proto.admin.NodeReport.newBuilder()
                                .setMember(member.toMessage())
                                .setRole(Role.SILENT)
                                .build()))
                .setSilentBecause(silent.getOrDefault(member.id(), ""))
                .setLagEntries(report.map(each -> Math.max(0, commitIndex() - each.appliedIndex()))
                        .orElse(UNKNOWN))
                .setLastContactMillis(UNKNOWN);
        // Prefer the leader's figures, which are more accurate.
        leader().map(NodeReport::followers).orElse(List.of()).stream()
                .filter(follower -> follower.getPeerId().equals(member.id().toString()))
                .findFirst()
                .ifPresent(follower ->
                        row.setLagEntries(follower.getLagEntries()).setLastContactMillis(follower.getSilenceMillis()));
        return row.build();
    }

    /** Returns a copy whose reports contain only the refused pushes that match the predicate. */
    public ClusterView withRefusedPushes(Predicate<RefusedPush> isKept) {
        Map<NodeId, NodeReport> narrowed = new LinkedHashMap<>(reports);
        narrowed.replaceAll((id, report) -> report.withRefusedPushes(
                report.refusedPushes().stream().filter(isKept).toList()));
        return new ClusterView(configuration, narrowed, silent);
    }
}

package dev.quorumgate.cluster.leader;

import dev.quorumgate.cluster.alarms.AlarmRegistry;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.reports.ClusterPeers;
import dev.quorumgate.cluster.reports.LocalState;
import dev.quorumgate.cluster.reports.MemberStatus;
import dev.quorumgate.cluster.reports.ReportPoller;
import dev.quorumgate.state.command.TableQuota;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Acts on the members' status reports: publishes the write limits and, on the leader, checks for clock skew and
 * transfers leadership if necessary. Runs on the {@link ReportPoller} thread.
 */
public final class LeaderControlLoop implements ReportPoller.Listener {
    private final ClusterPeers peers;
    private final AlarmRegistry board;
    private final PushAdmission admission;
    private final LongSupplier nanos;
    private final ClockSkewMonitor clocks;
    private final LeaderHandover handover;
    private LeaderTerm tenure;

    public LeaderControlLoop(
            ClusterPeers peers, AlarmRegistry board, PushAdmission admission, LongSupplier nanos, Executor thread) {
        this.peers = peers;
        this.board = board;
        this.admission = admission;
        this.nanos = nanos;
        this.clocks = new ClockSkewMonitor(peers.local().self().name(), board);
        this.handover = new LeaderHandover(peers, nanos, thread);
        this.tenure = new LeaderTerm(0, nanos.getAsLong(), TableQuota.UNLIMITED);
    }

    @Override
    public boolean update(LocalState local, List<MemberStatus> others, Optional<MemberStatus.Response> fresh) {
        tenure = tenure.next(local, nanos.getAsLong());
        admission.decide(local, own(local.self().name(), local.disk()), others, tenure);
        if (admission.knowsEntryLimits()) {
            peers.recordFormat();
        }
        List<MemberStatus> followers = others.stream()
                .filter(other -> local.leads() && other.isVoter())
                .toList();
        compareClocks(followers, fresh);
        clocks.compareClusterTime(local.leads() ? local.timeAhead() : Duration.ZERO);
        handover.check(
                local.isDrained(), board.has(Alarm.Kind.CORRUPT, local.self().name()), followers, tenure);
        return admission.refusesPushesBecause().isPresent();
    }

    /**
     * Returns whether the member's clock was in sync at the latest comparison, or true if there was no recent
     * comparison. Thread-safe.
     */
    public boolean isClockRight(String member) {
        return clocks.isRight(member);
    }

    private void compareClocks(List<MemberStatus> followers, Optional<MemberStatus.Response> fresh) {
        Set<String> heard = followers.stream()
                .filter(tenure::hears)
                .map(follower -> follower.member().name())
                .collect(Collectors.toSet());
        clocks.keepOnly(heard);
        fresh.ifPresent(response -> {
            String member = response.report().self().name();
            if (heard.contains(member)) {
                clocks.compare(member, response.askedAt(), response.report().clock(), response.roundTrip());
            }
        });
    }

    private DiskSpacePolicy.Voter own(String self, NodeReport.Disk disk) {
        boolean isFull = board.has(Alarm.Kind.NOSPACE, self);
        return new DiskSpacePolicy.Voter(self, isFull, board.has(Alarm.Kind.NOMEMORY, self), false, Optional.of(disk));
    }
}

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
 * Acts on the members' status reports: updates the {@link QuorumClock}, publishes the write limits and, on the leader,
 * checks for clock skew and transfers leadership if necessary. Runs on the {@link ReportPoller} thread.
 */
public final class LeaderControlLoop implements ReportPoller.Listener {
    private final ClusterPeers peers;
    private final AlarmRegistry alarms;
    private final PushAdmission admission;
    private final QuorumClock clock;
    private final LongSupplier nanoTime;
    private final ClockSkewMonitor clocks;
    private final LeaderHandover handover;
    private LeaderTerm leaderTerm;

    public LeaderControlLoop(
            ClusterPeers peers,
            AlarmRegistry alarms,
            PushAdmission admission,
            QuorumClock clock,
            LongSupplier nanoTime,
            Executor thread) {
        this.clock = clock;
        this.peers = peers;
        this.alarms = alarms;
        this.admission = admission;
        this.nanoTime = nanoTime;
        this.clocks = new ClockSkewMonitor(peers.localState().self().name(), alarms);
        this.handover = new LeaderHandover(peers, nanoTime, thread);
        this.leaderTerm = new LeaderTerm(0, nanoTime.getAsLong(), TableQuota.UNLIMITED);
    }

    @Override
    public boolean onStatusUpdate(
            LocalState local, List<MemberStatus> others, Optional<MemberStatus.Response> newResponse) {
        leaderTerm = leaderTerm.advance(local, nanoTime.getAsLong());
        clock.update(local, others);
        admission.updateLimits(local, localVoterStatus(local.self().name(), local.disk()), others, leaderTerm);
        if (admission.hasEntryLimits()) {
            peers.recordLogFormat();
        }
        List<MemberStatus> followers = others.stream()
                .filter(other -> local.isLeader() && other.isVoter())
                .toList();
        Duration localSkew = local.isLeader() ? clock.localSkew() : Duration.ZERO;
        compareClocks(followers, newResponse, localSkew);
        clocks.checkLeader(
                localSkew, local.isLeader() ? Duration.between(clock.instant(), local.clusterTime()) : Duration.ZERO);
        handover.transferIfNeeded(
                local, alarms.isRaised(Alarm.Kind.CORRUPT, local.self().name()), followers, leaderTerm);
        return admission.pushRejectionReason().isPresent();
    }

    /**
     * Returns whether the member's clock was in sync at the latest comparison, or true if there was no recent
     * comparison. Thread-safe.
     */
    public boolean isClockInSync(String member) {
        return clocks.isClockInSync(member);
    }

    private void compareClocks(
            List<MemberStatus> followers, Optional<MemberStatus.Response> newResponse, Duration localSkew) {
        Set<String> responsive = followers.stream()
                .filter(leaderTerm::hasRecentReport)
                .map(follower -> follower.member().name())
                .collect(Collectors.toSet());
        clocks.retainMembers(responsive);
        newResponse.ifPresent(response -> {
            String member = response.report().self().name();
            if (responsive.contains(member)) {
                clocks.compareMemberClock(
                        member,
                        response.requestedAt().minus(localSkew),
                        response.report().wallClockTime(),
                        response.roundTripTime());
            }
        });
    }

    private DiskSpacePolicy.Voter localVoterStatus(String self, NodeReport.Disk disk) {
        boolean isFull = alarms.isRaised(Alarm.Kind.NOSPACE, self);
        return new DiskSpacePolicy.Voter(
                self, isFull, alarms.isRaised(Alarm.Kind.NOMEMORY, self), false, Optional.of(disk));
    }
}

package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.Round;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.proto.admin.SetDrainedReply;
import dev.quorumgate.proto.admin.SetDrainedReply.Stop;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks whether this node, which is drained, can be stopped. */
final class StopCheck {
    private static final Logger logger = LoggerFactory.getLogger(StopCheck.class);

    private final ClusterAdmin admin;
    private volatile List<String> reported = List.of();

    StopCheck(ClusterAdmin admin) {
        this.admin = admin;
    }

    void run(SetDrainedReply.Builder reply, CallDeadline deadline) throws InterruptedException {
        ClusterView view = Round.ask(admin, deadline);
        List<String> away = others(view).stream()
                .filter(voter -> !is(view, voter, NodeReport::isReady))
                .map(Member::name)
                .toList();
        Stop stop = stop(view, deadline);
        if (stop == Stop.COSTS_MAJORITY && !away.equals(reported)) {
            logger.atInfo()
                    .addKeyValue("away", String.join(",", away))
                    .log(
                            "this node continues to run although it is to be stopped: the other nodes are no majority without it");
        }
        reported = stop == Stop.COSTS_MAJORITY ? away : List.of();
        reply.setStop(stop).addAllAway(away);
    }

    private Stop stop(ClusterView view, CallDeadline deadline) throws InterruptedException {
        List<Member> others = others(view);
        boolean isVoter = view.configuration().isVoter(admin.self().id());
        if (!isVoter || others.stream().allMatch(voter -> is(view, voter, NodeReport::drained))) {
            return Stop.SAFE;
        }
        if (isMajority(view, this::remains)) {
            return isMajorityUpToDate(deadline) ? Stop.SAFE : Stop.COSTS_MAJORITY;
        }
        boolean someoneRemains = others.stream().anyMatch(voter -> is(view, voter, report -> !report.drained()));
        return someoneRemains && hasMajority(deadline) ? Stop.COSTS_MAJORITY : Stop.COSTS_NOTHING;
    }

    /** A node that was just restarted may be ready before the leader reaches it, if nothing is pushed. So this waits until a majority has applied a new mark. */
    private boolean isMajorityUpToDate(CallDeadline deadline) throws InterruptedException {
        Optional<Long> mark = Optional.empty();
        try {
            mark = Optional.of(deadline.await(admin.mark(deadline.upTo(Round.TIME))));
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            logger.debug("nothing can be stored", e);
        }
        return mark.filter(index -> isMajority(
                        Round.ask(admin, index, deadline.upTo(Round.TIME)),
                        (voter, report) -> remains(voter, report) && report.appliedIndex() >= index))
                .isPresent();
    }

    private boolean hasMajority(CallDeadline deadline) throws InterruptedException {
        try {
            admin.confirmedLeader(deadline.upTo(Round.TIME)).get();
            return true;
        } catch (ExecutionException e) {
            return false;
        }
    }

    /** Whether a voter will continue to run. If several nodes are to be stopped, the first one by name stops first; otherwise each would wait for the others. */
    private boolean remains(Member voter, NodeReport report) {
        return report.isReady() || (report.drained() && admin.self().name().compareTo(voter.name()) < 0);
    }

    private boolean isMajority(ClusterView view, BiPredicate<Member, NodeReport> condition) {
        return others(view).stream()
                        .filter(voter -> is(view, voter, report -> condition.test(voter, report)))
                        .count()
                >= view.safety().majority();
    }

    private List<Member> others(ClusterView view) {
        return view.configuration().voters().stream()
                .filter(voter -> !voter.id().equals(admin.self().id()))
                .toList();
    }

    private static boolean is(ClusterView view, Member voter, Predicate<NodeReport> condition) {
        return view.of(voter.id()).filter(condition).isPresent();
    }
}

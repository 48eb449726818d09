package dev.quorumgate.clustertests.faults;

import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.NodeProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * A scenario that forces three members to elect a leader, for {@code DegradedMemberTest} and the failover benchmark.
 *
 * @param syncMillis the fsync latencies of the leader, the first follower and the second follower
 */
public record ElectionScenario(List<Integer> syncMillis, Event event) {
    public static final List<ElectionScenario> ALL = List.of(
            new ElectionScenario(List.of(0, 0, 0), Event.LEADER_KILLED),
            new ElectionScenario(List.of(600, 600, 600), Event.LEADER_KILLED),
            new ElectionScenario(List.of(0, 1500, 0), Event.LEADER_KILLED),
            new ElectionScenario(List.of(600, 600, 600), Event.ALL_RESTARTED),
            new ElectionScenario(List.of(600, 600, 600), Event.LEADER_DRAINED));

    /** The delay between the disk slowdown and the event, which gives a slow follower time to self-fence. */
    public static final Duration SETTLING_TIME = Duration.ofSeconds(6);

    public enum Event {
        LEADER_KILLED,
        ALL_RESTARTED,
        /** The leader is killed as soon as {@code drain --wait} allows it. */
        LEADER_DRAINED
    }

    /** Triggers the event that forces the election. The first node must be the leader. */
    public void trigger(List<ClusterNode> nodes, Cli cli) throws IOException, InterruptedException {
        if (event == Event.LEADER_DRAINED) {
            cli.runChecked("drain", nodes.get(0).name(), "--wait=40s");
        }
        killOrRestart(nodes.stream().map(ClusterNode::process).toList());
    }

    /** Kills the leader, or restarts all processes. This part of the event works for any kind of server. */
    public void killOrRestart(List<NodeProcess> leaderFirst) throws IOException, InterruptedException {
        leaderFirst.get(0).kill();
        if (event == Event.ALL_RESTARTED) {
            for (NodeProcess process : leaderFirst) {
                process.killIfRunning();
            }
            for (NodeProcess process : leaderFirst) {
                process.start();
            }
        }
    }

    Degradation diskDegradation() {
        return Degradation.slowFsync(syncMillis.get(0), syncMillis.get(1), syncMillis.get(2));
    }

    @Override
    public String toString() {
        return diskDegradation() + ", " + event;
    }
}

package dev.quorumgate.cluster.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.RaftStatus.Role;
import dev.quorumgate.storage.folder.NodeId;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Goal: no leader and two leaders raise an alarm when they last, and an ordinary election does not. */
class LeaderWatchTest {
    private static final NodeId SELF = NodeId.of("n1");
    private static final NodeId OTHER = NodeId.of("n2");
    private static final int LONG = 12;

    private final AlarmBoard board = new AlarmBoard(Clock.systemUTC(), () -> {});
    private long nanos;
    private final LeaderWatch watch = new LeaderWatch(SELF, board, Duration.ofSeconds(1), () -> nanos);
    private List<Member> voters = IntStream.rangeClosed(1, 3)
            .mapToObj(i -> new Member("n" + i, "host" + i, 1, 2))
            .toList();

    @Test
    void aRunningMajorityWithoutALeaderIsUnhealthyUntilItHasOne() {
        rounds(LONG, Optional.empty(), () -> watch.answered(OTHER, Role.CANDIDATE));

        assertThat(board.all()).extracting(Alarm::kind).containsExactly(Alarm.Kind.NO_LEADER);
        assertThat(watch.unhealthyBecause()).isPresent();

        rounds(1, Optional.of(OTHER), () -> {});
        assertAllIsWell();
    }

    @Test
    void theSurvivorOfALostMajorityRaisesTheAlarmAndIsNotToBeRestarted() {
        watch.answered(OTHER, Role.FOLLOWER);

        rounds(LONG, Optional.empty(), () -> {});

        assertThat(board.all()).extracting(Alarm::kind).containsExactly(Alarm.Kind.NO_LEADER);
        assertThat(watch.unhealthyBecause()).isEmpty();
    }

    @Test
    void aLeaderThatKeepsHearingAnotherOneIsUnhealthy() {
        rounds(LONG, Optional.of(SELF), () -> watch.answered(OTHER, Role.LEADER));

        assertThat(board.all()).extracting(Alarm::kind).containsExactly(Alarm.Kind.TWO_LEADERS);
        assertThat(watch.unhealthyBecause()).isPresent();

        rounds(4, Optional.of(SELF), () -> {});
        assertAllIsWell();
    }

    @Test
    void electionsRaiseNoAlarm() {
        for (int i = 0; i < 3; i++) {
            rounds(LONG, Optional.of(OTHER), watch::heardAnotherLeader);
            assertAllIsWell();
            rounds(5, Optional.empty(), () -> watch.answered(OTHER, Role.CANDIDATE));
            assertAllIsWell();
            rounds(2, Optional.of(SELF), watch::heardAnotherLeader); // the old one has not noticed yet
            rounds(LONG, Optional.of(SELF), () -> watch.answered(OTHER, Role.FOLLOWER));
            assertAllIsWell();
        }
    }

    @Test
    void aNodeThatWaitsToBeAddedNeedsNoLeader() {
        voters = List.of();

        rounds(LONG, Optional.empty(), () -> {});

        assertAllIsWell();
    }

    private void rounds(int count, Optional<NodeId> leader, Runnable inEach) {
        for (int i = 0; i < count; i++) {
            inEach.run();
            nanos += TimeUnit.SECONDS.toNanos(1);
            watch.check(leader, voters);
        }
    }

    private void assertAllIsWell() {
        assertThat(board.all()).isEmpty();
        assertThat(watch.unhealthyBecause()).isEmpty();
    }
}

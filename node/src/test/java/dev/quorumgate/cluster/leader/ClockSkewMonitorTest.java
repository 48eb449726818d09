package dev.quorumgate.cluster.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.alarms.AlarmRegistry;
import dev.quorumgate.cluster.model.Alarm;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks that a skewed clock raises an alarm, and that a slow response does not. */
class ClockSkewMonitorTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_000_000);
    private static final Duration QUICK = Duration.ofMillis(10);

    private final AlarmRegistry board = new AlarmRegistry(Clock.systemUTC(), () -> {});
    private final ClockSkewMonitor watch = new ClockSkewMonitor("n1", board);

    @Test
    void raisesAnAlarmWhenAClockIsWrongThreeTimesInARow() {
        compare("n2", 2000, QUICK, 2);
        compare("n2", 0, QUICK, 1);
        compare("n2", 2000, QUICK, 2);
        assertThat(board.all()).isEmpty();

        compare("n2", 2340, QUICK, 1);

        assertThat(board.all()).singleElement().satisfies(alarm -> {
            assertThat(alarm.kind()).isEqualTo(Alarm.Kind.CLOCK_SKEW);
            assertThat(alarm.member()).isEqualTo("n2");
            assertThat(alarm.detail()).startsWith("its clock is 2.3 s ahead of the clock of the leader, n1;");
        });
        assertThat(watch.isRight("n2")).isFalse();
        assertThat(watch.isRight("n3")).isTrue();
    }

    @Test
    void clearsTheAlarmWhenTheClockIsRightThreeTimesInARow() {
        compare("n2", -700, QUICK, 3);
        compare("n2", -100, QUICK, 2);
        assertThat(board.all())
                .singleElement()
                .satisfies(alarm ->
                        assertThat(alarm.detail()).startsWith("its clock is 0.7 s behind the clock of the leader, n1"));

        compare("n2", -100, QUICK, 1);

        assertThat(board.all()).isEmpty();
    }

    @Test
    void allowsForTheRoundTripTime() {
        compare("n2", 1100, Duration.ofMillis(1400), 5);
        assertThat(board.all()).isEmpty();

        compare("n2", 1300, Duration.ofMillis(1400), 3);
        assertThat(board.all()).hasSize(1);
    }

    @Test
    void forgetsSilentAndRemovedMembers() {
        compare("n2", 2000, QUICK, 3);
        compare("n3", 2000, QUICK, 3);

        watch.keepOnly(Set.of("n3"));

        assertThat(board.all())
                .singleElement()
                .satisfies(alarm -> assertThat(alarm.member()).isEqualTo("n3"));
        assertThat(watch.isRight("n2")).isTrue();
    }

    /**
     * Reports a member's clock as {@code aheadMillis} ahead of the leader's clock at the midpoint of the round trip.
     */
    private void compare(String member, long aheadMillis, Duration way, int times) {
        for (int i = 0; i < times; i++) {
            watch.compare(member, NOW, NOW.plus(way.dividedBy(2)).plusMillis(aheadMillis), way);
        }
    }
}

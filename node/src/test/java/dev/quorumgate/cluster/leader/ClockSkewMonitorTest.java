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
    private static final Duration SHORT_ROUND_TRIP = Duration.ofMillis(10);

    private final AlarmRegistry registry = new AlarmRegistry(Clock.systemUTC(), () -> {});
    private final ClockSkewMonitor monitor = new ClockSkewMonitor("n1", registry);

    @Test
    void raisesAlarmAfterThreeConsecutiveSkewedReadings() {
        reportSkew("n2", 2000, SHORT_ROUND_TRIP, 2);
        reportSkew("n2", 0, SHORT_ROUND_TRIP, 1);
        reportSkew("n2", 2000, SHORT_ROUND_TRIP, 2);
        assertThat(registry.activeAlarms()).isEmpty();

        reportSkew("n2", 2340, SHORT_ROUND_TRIP, 1);

        assertThat(registry.activeAlarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.kind()).isEqualTo(Alarm.Kind.CLOCK_SKEW);
            assertThat(alarm.member()).isEqualTo("n2");
            assertThat(alarm.detail()).startsWith("its clock is 2.3 s ahead of the time with which the leader, n1,");
        });
        assertThat(monitor.isClockInSync("n2")).isFalse();
        assertThat(monitor.isClockInSync("n3")).isTrue();
    }

    @Test
    void clearsAlarmAfterThreeConsecutiveAccurateReadings() {
        reportSkew("n2", -700, SHORT_ROUND_TRIP, 3);
        reportSkew("n2", -100, SHORT_ROUND_TRIP, 2);
        assertThat(registry.activeAlarms())
                .singleElement()
                .satisfies(alarm -> assertThat(alarm.detail())
                        .startsWith("its clock is 0.7 s behind the time with which the leader, n1"));

        reportSkew("n2", -100, SHORT_ROUND_TRIP, 1);

        assertThat(registry.activeAlarms()).isEmpty();
    }

    @Test
    void skewToleranceIncludesRoundTripTime() {
        reportSkew("n2", 1100, Duration.ofMillis(1400), 5);
        assertThat(registry.activeAlarms()).isEmpty();

        reportSkew("n2", 1300, Duration.ofMillis(1400), 3);
        assertThat(registry.activeAlarms()).hasSize(1);
    }

    @Test
    void clearsAlarmsOfUnreachableOrRemovedMembers() {
        reportSkew("n2", 2000, SHORT_ROUND_TRIP, 3);
        reportSkew("n3", 2000, SHORT_ROUND_TRIP, 3);

        monitor.retainMembers(Set.of("n3"));

        assertThat(registry.activeAlarms())
                .singleElement()
                .satisfies(alarm -> assertThat(alarm.member()).isEqualTo("n3"));
        assertThat(monitor.isClockInSync("n2")).isTrue();
    }

    /**
     * Reports a member's clock as {@code aheadMillis} ahead of the leader's clock at the midpoint of the round trip.
     */
    private void reportSkew(String member, long aheadMillis, Duration roundTrip, int times) {
        for (int i = 0; i < times; i++) {
            monitor.compareMemberClock(
                    member, NOW, NOW.plus(roundTrip.dividedBy(2)).plusMillis(aheadMillis), roundTrip);
        }
    }
}

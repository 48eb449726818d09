package dev.quorumgate.cluster.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.cluster.reports.MemberReports;
import dev.quorumgate.cluster.reports.MemberStatus;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the quorum clock of n1 against the true time, while the members' wall clocks are wrong in various ways. */
class QuorumClockTest {
    private static final Duration TWO_DAYS = Duration.ofDays(2);

    private final FakePeers peers = new FakePeers();
    private final Map<String, Duration> errors = new HashMap<>();
    private Instant trueTime = Instant.parse("2030-01-01T00:00:00.123456789Z");
    private long nanos = -5_000_000_000L;
    private final MemberReports reports = new MemberReports(() -> nanos);
    private final QuorumClock clock = new QuorumClock(() -> wallClock("n1"), () -> nanos);

    @BeforeEach
    void startAfterLongShutdown() {
        peers.clusterTime = trueTime.minus(Duration.ofDays(30));
    }

    @ParameterizedTest
    @ValueSource(ints = {-400, 0, 400})
    void returnsLocalClockUnchangedWhileClocksAgree(int millis) {
        errors.put("n1", Duration.ofMillis(millis));
        poll("n2", "n3");

        assertThat(clock.isSettled()).isTrue();
        assertThat(clock.instant()).isEqualTo(wallClock("n1"));
        assertThat(clock.localSkew()).isZero();
    }

    @Test
    void slowResponsesDoNotMakeClocksDisagree() {
        poll(Duration.ofMillis(800), "n2", "n3");

        assertThat(clock.instant()).isEqualTo(trueTime);
    }

    @ParameterizedTest
    @ValueSource(ints = {-2, 2})
    void ignoresJumpOfLocalClock(int days) {
        poll("n2", "n3");
        errors.put("n1", Duration.ofDays(days));
        assertThat(clock.instant()).as("before the next poll").isEqualTo(trueTime);

        poll("n2", "n3");
        assertThat(clock.isSettled()).isTrue();
        assertThat(clock.instant()).isEqualTo(trueTime);
        assertThat(clock.localSkew()).isEqualTo(Duration.ofDays(days));

        errors.clear();
        assertThat(clock.isSettled()).isTrue();
        assertThat(clock.instant()).isEqualTo(trueTime);
    }

    @ParameterizedTest
    @CsvSource({"2", "-2", "2 0 0 2 0", "-2 -2 0 0 0", "0 2 2 0 0", "2 -2 0 0 0", "0 -2 2", "2 0 0 0"})
    void minorityIsOutvotedFromTheStart(String errorDays) {
        int[] days =
                Arrays.stream(errorDays.split(" ")).mapToInt(Integer::parseInt).toArray();
        setVoters(Math.max(3, days.length));
        IntStream.range(0, days.length).forEach(i -> errors.put("n" + (i + 1), Duration.ofDays(days[i])));

        poll("n2", "n3", "n4", "n5");

        assertThat(clock.instant()).isEqualTo(trueTime);
    }

    @Test
    void nonVoterHasNoSay() {
        errors.putAll(Map.of("n1", TWO_DAYS, "n4", TWO_DAYS));
        poll("n2", "n4");

        assertThat(clock.instant()).isEqualTo(trueTime);
    }

    @ParameterizedTest
    @CsvSource({"n1, 2", "n1, -2", "n2, 2", "n2, -2"})
    void ofTwoClocksTheOneThatDidNotJumpPrevails(String member, int days) {
        poll("n2");
        errors.put(member, Duration.ofDays(days));
        for (int i = 0; i < 10; i++) {
            poll("n2");
            assertThat(clock.isSettled()).isTrue();
            assertThat(clock.instant()).isEqualTo(trueTime);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void startsWithEarlierOfTwoClocks(String ahead) {
        errors.put(ahead, TWO_DAYS);
        poll("n2");

        assertThat(clock.instant()).isEqualTo(trueTime);
    }

    @Test
    void continuesFromLogIfEarlierOfTwoClocksIsBehindIt() {
        errors.put("n2", Duration.ofDays(-365));
        poll("n2");
        poll("n2");

        assertThat(clock.instant()).isEqualTo(peers.clusterTime.plusSeconds(1));
    }

    @Test
    void twoOfFiveCannotMoveTimeWhileTwoAreDown() {
        setVoters(5);
        errors.putAll(Map.of("n1", TWO_DAYS, "n2", TWO_DAYS));
        poll("n2", "n3");

        assertThat(clock.instant()).isEqualTo(trueTime);
    }

    @Test
    void newLeaderWaitsForAnotherClock() {
        poll();
        assertThat(clock.isSettled()).isFalse();
        assertThat(clock.instant()).isEqualTo(peers.clusterTime);

        poll("n2");
        assertThat(clock.isSettled()).isTrue();
        assertThat(clock.instant()).isEqualTo(trueTime);
    }

    @Test
    void continuesFromLogIfNoOtherClockBecomesKnown() {
        poll();
        assertThat(clock.isSettled()).isFalse();

        pass(Duration.ofSeconds(4));
        assertThat(clock.isSettled()).isTrue();
        assertThat(clock.instant()).isEqualTo(peers.clusterTime.plusSeconds(4));
        assertThat(clock.localSkew()).isZero();
    }

    @Test
    void needsNoReportsWhileLocalClockRunsSteadily() {
        poll("n2");
        pass(TWO_DAYS);
        poll();

        assertThat(clock.isSettled()).isTrue();
        assertThat(clock.instant()).isEqualTo(trueTime);
    }

    /** To a node, a suspend looks like a step of all wall clocks. */
    @ParameterizedTest
    @ValueSource(ints = {-2, 2})
    void followsStepOfAllClocksOnceQuorumConfirmsIt(int days) {
        poll("n2", "n3");
        trueTime = trueTime.plus(Duration.ofDays(days));
        assertThat(clock.isSettled()).isFalse();

        poll("n2");
        assertThat(clock.isSettled()).isTrue();
        assertThat(clock.instant()).isEqualTo(trueTime);
    }

    @Test
    void followsQuorumIfLocalClockMissedSuspend() {
        poll("n2", "n3");
        trueTime = trueTime.plus(TWO_DAYS);
        errors.put("n1", TWO_DAYS.negated());
        poll("n2", "n3");

        assertThat(clock.instant()).isEqualTo(trueTime);
    }

    @Test
    void singleNodeFollowsItsClockAtOnce() {
        setVoters(1);
        poll();
        trueTime = trueTime.plus(TWO_DAYS);

        assertThat(clock.isSettled()).isTrue();
        assertThat(clock.instant()).isEqualTo(trueTime);
    }

    @Test
    void nodeIsNoQuorumBeforeItKnowsTheMembers() {
        errors.put("n1", TWO_DAYS);
        peers.members = ClusterConfiguration.NONE;
        poll();
        setVoters(3);
        poll("n2");

        assertThat(clock.instant()).isEqualTo(trueTime);
    }

    private void setVoters(int count) {
        List<Member> voters = IntStream.rangeClosed(1, count)
                .mapToObj(i -> SampleReport.member("n" + i))
                .toList();
        peers.members = new ClusterConfiguration(3, voters, List.of());
    }

    private Instant wallClock(String member) {
        return trueTime.plus(errors.getOrDefault(member, Duration.ZERO));
    }

    private void pass(Duration time) {
        trueTime = trueTime.plus(time);
        nanos += time.toNanos();
    }

    private void poll(String... responding) {
        poll(Duration.ZERO, responding);
    }

    private void poll(Duration responseDelay, String... responding) {
        pass(Duration.ofSeconds(1));
        long receivedNanos = nanos + responseDelay.toNanos();
        Stream.of(responding)
                .forEach(member -> reports.recordResponse(
                        NodeId.of(member),
                        new MemberStatus.Response(
                                SampleReport.of(member).clock(wallClock(member)).build(),
                                wallClock("n1"),
                                nanos,
                                receivedNanos)));
        pass(responseDelay);
        clock.update(peers.localState(), reports.snapshot(peers.members, NodeId.of("n1")));
    }
}

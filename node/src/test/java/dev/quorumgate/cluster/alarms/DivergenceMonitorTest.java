package dev.quorumgate.cluster.alarms;

import static dev.quorumgate.cluster.reports.TestReports.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.cluster.raft.apply.StateHashSamples;
import dev.quorumgate.cluster.reports.TestReports;
import dev.quorumgate.state.view.StateView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The monitor runs on n1. By default, n1, n2 and n3 are voters, and n4 is a non-voter. */
class DivergenceMonitorTest {
    private static final long RIGHT = 1;
    private static final long WRONG = 2;

    private final TestReports reports = new TestReports();
    private ClusterConfiguration members = SampleReport.MEMBERS;
    private Path file;
    private AlarmRegistry registry;
    private DivergenceMonitor monitor;
    private Optional<String> rejection = Optional.empty();

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        file = directory.resolve("diverged");
        restart();
    }

    private void restart() throws IOException {
        rejection = Optional.empty();
        registry = new AlarmRegistry(Clock.systemUTC(), () -> {});
        monitor = new DivergenceMonitor(SELF, file, registry, reason -> rejection = reason, reports::nanos);
    }

    @Test
    void stopsReadsUntilDataMatchesQuorumAgain() {
        check(Map.of(8L, WRONG), peer("n2", 8, RIGHT), peer("n3", 8, RIGHT));
        assertDiverged();
        assertThat(rejection.orElseThrow()).endsWith("at log index 8");

        check(Map.of(8L, WRONG, 9L, RIGHT), peer("n2", 9, RIGHT), peer("n3", 9, RIGHT));
        assertHealthy();

        check(Map.of(8L, WRONG, 10L, RIGHT), peer("n2", 8, RIGHT), peer("n3", 8, RIGHT));
        assertHealthy();
    }

    @Test
    void staysHealthyInTheMajority() {
        checkUntilDisputeDelay(Map.of(8L, RIGHT), peer("n2", 8, RIGHT), peer("n3", 8, WRONG));

        assertHealthy();
    }

    @Test
    void onlyRaisesAlarmIfNoQuorumAgrees() {
        check(Map.of(8L, WRONG), peer("n2", 8, RIGHT), peer("n4", 8, RIGHT));
        assertHealthy();

        checkUntilDisputeDelay(Map.of(8L, WRONG), peer("n2", 8, RIGHT), peer("n4", 8, RIGHT));
        assertDisputedBy("n2");

        check(Map.of(8L, WRONG), peer("n2", 8, RIGHT), peer("n3", 8, WRONG));
        assertHealthy();
    }

    @Test
    void needsThreeOfFiveVoters() {
        members = new ClusterConfiguration(3, members("n1", "n2", "n3", "n4", "n5"), List.of());

        checkUntilDisputeDelay(Map.of(8L, WRONG), peer("n2", 8, WRONG), peer("n3", 8, RIGHT), peer("n4", 8, RIGHT));
        assertDisputedBy("n3, n4");

        check(Map.of(8L, WRONG), peer("n5", 8, RIGHT));
        assertDiverged();
    }

    @Test
    void nonVoterDivergesFromSingleVoter() {
        members = new ClusterConfiguration(3, members("n2"), members("n1"));

        check(Map.of(8L, WRONG), peer("n2", 8, RIGHT));

        assertDiverged();
    }

    @Test
    void ignoresDivergedVotersAndThoseWithoutHashes() {
        checkUntilDisputeDelay(Map.of(8L, RIGHT), peer("n2", 8, WRONG).markDiverged(), SampleReport.of("n3"));

        assertHealthy();
    }

    @Test
    void divergedNodeFormsNoQuorumWithAnotherWrongVoter() {
        check(Map.of(8L, WRONG), peer("n2", 8, RIGHT), peer("n3", 8, RIGHT));

        check(Map.of(9L, WRONG), peer("n2", 9, WRONG), peer("n3", 9, RIGHT));

        assertDiverged();
    }

    @Test
    void staysDivergedAfterRestartWhileReplayingEarlierEntries() throws IOException {
        check(Map.of(9L, WRONG), peer("n2", 9, RIGHT), peer("n3", 9, RIGHT));

        restart();
        assertDiverged();
        check(Map.of(8L, RIGHT), peer("n2", 8, RIGHT), peer("n3", 8, RIGHT));
        assertDiverged();

        check(Map.of(9L, RIGHT), peer("n2", 9, RIGHT), peer("n3", 9, RIGHT));
        restart();
        assertHealthy();
    }

    @Test
    void damagedFileStillStopsReads() throws IOException {
        Files.write(file, new byte[] {-1, 0});

        restart();

        assertDiverged();
    }

    /** The reports are up to two seconds old, and n3 has restarted, so the members are never at the same index. */
    @ParameterizedTest
    @ValueSource(ints = {1, 30, 3000})
    void findsDivergenceUnderLoadAndBlamesOnlyTheDivergedNode(int entriesPerSecond) throws IOException {
        Random random = new Random(entriesPerSecond);
        for (int run = 0; run < 20; run++) {
            boolean isSelfWrong = run % 2 == 0;
            long index = random.nextInt(1 << 20);
            long firstWrong = index + 15L * entriesPerSecond;
            Replica self = new Replica(index, isSelfWrong ? firstWrong : Long.MAX_VALUE);
            Replica second = new Replica(index, isSelfWrong ? Long.MAX_VALUE : firstWrong);
            Replica third = new Replica(index + 5L * entriesPerSecond, Long.MAX_VALUE);
            Files.deleteIfExists(file);
            restart();

            for (int seconds = 0; seconds < 40; seconds++) {
                index += entriesPerSecond;
                reports.advanceClock(Duration.ofSeconds(1));
                check(
                        self.applyUpTo(index),
                        SampleReport.of("n2")
                                .stateHashes(second.applyUpTo(index - random.nextInt(2 * entriesPerSecond))),
                        SampleReport.of("n3")
                                .stateHashes(third.applyUpTo(index - random.nextInt(2 * entriesPerSecond))));
                if (!isSelfWrong || index < firstWrong) {
                    assertHealthy();
                }
            }

            assertThat(rejection.isPresent()).isEqualTo(isSelfWrong);
        }
    }

    private static final class Replica {
        private final StateHashSamples samples = new StateHashSamples();
        private final long firstWrong;
        private long next;

        Replica(long first, long firstWrong) {
            this.next = first;
            this.firstWrong = firstWrong;
        }

        NavigableMap<Long, Long> applyUpTo(long index) {
            for (; next <= index; next++) {
                samples.record(new StateView.Position(next, next, 0, next >= firstWrong ? WRONG : RIGHT));
            }
            return samples.byIndex();
        }
    }

    private static List<Member> members(String... names) {
        return Stream.of(names).map(SampleReport::member).toList();
    }

    private static SampleReport peer(String name, long index, long hash) {
        return SampleReport.of(name).stateHashes(Map.of(index, hash));
    }

    private void check(Map<Long, Long> hashes, SampleReport... peers) {
        reports.recordResponses(peers);
        monitor.check(new TreeMap<>(hashes), members, reports.memberReports.snapshot(members, SELF));
    }

    private void checkUntilDisputeDelay(Map<Long, Long> hashes, SampleReport... peers) {
        check(hashes, peers);
        reports.advanceClock(DivergenceMonitor.DISPUTE_DELAY);
        check(hashes, peers);
    }

    private void assertHealthy() {
        assertThat(registry.activeAlarms()).isEmpty();
        assertThat(rejection).isEmpty();
    }

    private void assertDiverged() {
        assertThat(alarmDetail()).endsWith("quorumgate member replace n1");
        assertThat(rejection).isPresent();
    }

    private void assertDisputedBy(String names) {
        assertThat(alarmDetail()).contains("from that of " + names + " at log index 8, and no quorum agrees");
        assertThat(rejection).isEmpty();
    }

    private String alarmDetail() {
        assertThat(registry.activeAlarms()).extracting(Alarm::kind).containsExactly(Alarm.Kind.DIVERGED);
        return registry.activeAlarms().get(0).detail();
    }
}

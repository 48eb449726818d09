package dev.quorumgate.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.Participation;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.cluster.reports.TestReports;
import dev.quorumgate.storage.folder.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Goal: n1 blames itself only if its good links make no quorum. */
class LinkWatchTest {
    private final TestReports reports = new TestReports();
    private final Map<String, BooleanSupplier> losses = new HashMap<>();
    private int ticks;
    private final LinkWatch watch = new LinkWatch(TestReports.SELF, address -> new LinkProbe(address) {
        @Override
        void tick(boolean isSuspect) {
            window().add(losses.getOrDefault(address, () -> false).getAsBoolean());
        }
    });

    @Test
    void oneBadLinkOfTwoIsNoImpairmentAndTwoAre() {
        assertThat(after(5, complaint("n2"), SampleReport.of("n3"), complaint("n4")))
                .isEmpty();
        assertThat(after(1, complaint("n2"), complaint("n3"))).contains("n2 and n3 cannot reach its admin port");
    }

    @Test
    void aComplaintRightAfterAStartOrAPartitionDoesNotCount() {
        assertThat(after(3, complaint("n2"), complaint("n3"))).isEmpty();
        reports.fail("n2");
        assertThat(after(3, complaint("n2"), complaint("n3"))).isEmpty();
        assertThat(after(1, complaint("n2"), complaint("n3"))).isPresent();
    }

    @Test
    void aMemberIsUnreachableUntilItRespondsEvenIfRaftIsNotRunningThere() {
        lose("n2", () -> true);
        after(2);
        assertThat(watch.unreachable(reports.rows())).containsExactly(NodeId.of("n2"));

        after(1, SampleReport.of("n2").role(RaftStatus.Role.NONE));
        assertThat(watch.unreachable(reports.rows())).isEmpty();
    }

    @Test
    void oneLossyLinkOfTwoIsNoImpairmentAndTwoAre() {
        lose("n2", () -> ticks % 2 == 0);
        assertThat(after(5)).isEmpty();
        lose("n3", () -> ticks % 2 == 0);
        assertThat(after(5)).contains("it loses packets on its links to n2 and n3");
    }

    private void lose(String member, BooleanSupplier isLost) {
        losses.put(SampleReport.member(member).adminAddress(), isLost);
    }

    private static SampleReport complaint(String member) {
        return SampleReport.of(member).unreachable("n1");
    }

    private Optional<String> after(int seconds, SampleReport... responding) {
        Optional<Participation.Impairment> found = Optional.empty();
        for (int i = 0; i < seconds * Ticks.PER_SECOND; i++) {
            reports.advance(Duration.ofMillis(Ticks.MILLIS));
            reports.answer(responding);
            ticks++;
            found = watch.tick(reports.rows(), 3);
        }
        return found.map(Participation.Impairment::cause);
    }
}

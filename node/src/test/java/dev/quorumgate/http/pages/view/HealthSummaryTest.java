package dev.quorumgate.http.pages.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.http.pages.view.HealthSummary.NodeLink;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HealthSummaryTest {
    @Test
    void linksOnlyToMembersWithTheirOwnUrl() {
        ClusterView view = ClusterView.of(
                SampleReport.MEMBERS,
                Stream.of(
                        SampleReport.of("n1").webUrl("https://gateway:9091").build(),
                        SampleReport.of("n2").webUrl("https://gateway:9091").build(),
                        SampleReport.of("n3").webUrl("https://n3:9091").build()));

        assertThat(HealthSummary.of(view, true).nodes())
                .containsExactly(
                        new NodeLink("n1", Optional.empty()),
                        new NodeLink("n2", Optional.empty()),
                        new NodeLink("n3", Optional.of("https://n3:9091/")));
    }
}

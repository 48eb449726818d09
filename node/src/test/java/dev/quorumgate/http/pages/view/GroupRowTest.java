package dev.quorumgate.http.pages.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.jobs.JobEvaluator;
import dev.quorumgate.gateway.jobs.TestJobs;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class GroupRowTest {
    @Test
    void previewShowsDistributionMeanWithoutChart() {
        GroupingKey key = TestPushes.key("a");
        StateView view = TestReplica.viewWith(List.of(TestRules.put(key, """
                # TYPE h histogram
                h_bucket{le="1"} 2
                h_sum 20
                h_count 4
                # TYPE s summary
                s{quantile="0.5"} 1
                s_sum 6
                s_count 3
                """)));
        JobEvaluator evaluator = TestJobs.evaluator(view, Permissions.ALL, Instant.EPOCH);

        GroupRow row = GroupRow.of(view, Objects.requireNonNull(view.byKey().get(key)), evaluator, 2, NameRules.LEGACY);

        assertThat(row.preview())
                .flatMap(FamilyView::series)
                .allMatch(series -> series.distribution().isEmpty())
                .extracting(SeriesView::displayValue)
                .containsExactly("4 observations, mean 5", "3 observations, mean 2");
    }
}

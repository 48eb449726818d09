package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.jobs.JobEvaluator;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.rules.GroupRules;
import dev.quorumgate.metrics.format.ByteBuilder;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.write.TextDialect;
import dev.quorumgate.metrics.write.TextEncoder;
import dev.quorumgate.state.command.TimeFamilies;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.StateView;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The view model of the group page.
 *
 * @param lastFailure the reason why the group is failing, or otherwise its last refused push, if any
 * @param times the push time and failure time gauges that the gateway adds
 * @param lastSource the host that last replaced the group, or an empty string if unknown
 * @param otherHost a second host that keeps replacing the group, if any
 * @param families the families to display
 * @param text the group in the Prometheus text format, possibly truncated
 * @param textIsWhole true if {@code text} contains all families
 */
public record GroupView(
        GroupRow row,
        GroupRules rules,
        Optional<GroupRow.Failure> lastFailure,
        Optional<Instant> missedRun,
        List<FamilyView> times,
        String lastSource,
        Optional<String> otherHost,
        List<FamilyView> families,
        String text,
        boolean textIsWhole) {
    private static final int FAMILIES_MAX = 150;

    /** The maximum number of table lines on the page. Each series, quantile and bucket takes one line. */
    private static final int LINES_MAX = 350;

    private static final int LINES_PER_FAMILY_MAX = 200;
    private static final int SMALL_FAMILIES = 4;
    private static final int SMALL_SERIES = 20;
    private static final int TEXT_BYTES_MAX = 16 << 10;

    static GroupView of(StateView view, Group group, JobEvaluator judge, NameRules names) {
        List<FamilyView> families = new ArrayList<>();
        int room = LINES_MAX;
        List<GroupFamily> held = group.families().all();
        for (GroupFamily each : held.subList(0, Math.min(held.size(), FAMILIES_MAX))) {
            FamilyView family = FamilyView.of(view, each, group.key(), Math.min(room, LINES_PER_FAMILY_MAX));
            room -= family.lines();
            families.add(family);
        }
        ByteBuilder text = new ByteBuilder(TEXT_BYTES_MAX);
        boolean whole = appendText(text, held, TEXT_BYTES_MAX);
        return new GroupView(
                GroupRow.of(view, group, judge, 0, names),
                GroupRules.of(view, group),
                judge.faultOf(group)
                        .or(() -> Optional.of(group.failure())
                                .filter(earlier -> earlier.timeNanos() != 0)
                                .map(earlier -> FailureCause.of(group.key(), earlier)))
                        .map(GroupRow.Failure::of),
                judge.missedRunOf(group),
                Stream.of(TimeFamilies.PUSH_TIME, TimeFamilies.FAILURE_TIME)
                        .flatMap(time -> view.family(group.key(), time.name()).stream())
                        .map(time -> FamilyView.of(view, time, group.key(), 1))
                        .toList(),
                group.sources().last(),
                group.sources().otherHost(),
                families,
                new String(text.array(), 0, text.length(), StandardCharsets.UTF_8),
                whole);
    }

    /**
     * Appends whole families in the Prometheus text format while they fit in {@code bytesMax}. Returns false if any
     * family was omitted.
     */
    private static boolean appendText(ByteBuilder text, List<GroupFamily> families, int bytesMax) {
        for (GroupFamily held : families) {
            MetricFamily family = held.family();
            FamilyMetadata metadata = family.metadata();
            int before = text.length();
            if (before + family.byteCount() > bytesMax) {
                return false; // no need to render: the text is longer than the stored form
            }
            TextDialect.PROMETHEUS.appendHeader(
                    text, metadata.name(), metadata.help(), metadata.unit(), metadata.type());
            new TextEncoder(text, metadata.name(), TextDialect.PROMETHEUS).append(family);
            if (text.length() > bytesMax) {
                text.cutTo(before);
                return false;
            }
        }
        return true;
    }

    /** Returns true if the group is small enough to be displayed fully expanded. */
    public boolean isSmall() {
        return row.families() <= SMALL_FAMILIES && row.size().series() <= SMALL_SERIES;
    }

    public int hiddenFamilies() {
        return row.families() - families.size();
    }
}

package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.jobs.JobEvaluator;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.query.SeriesFocus;
import dev.quorumgate.gateway.request.Redactor;
import dev.quorumgate.gateway.rules.GroupRules;
import dev.quorumgate.metrics.format.ByteBuilder;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.write.TextDialect;
import dev.quorumgate.metrics.write.TextEncoder;
import dev.quorumgate.state.command.PushTimeGauges;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.StateView;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The view model of the group page.
 *
 * @param lastFailure the reason why the group is failing, or otherwise its last refused push, if any
 * @param timeFamilies the push time and failure time gauges that the gateway adds
 * @param lastSource the host that last replaced the group, or an empty string if unknown or hidden
 * @param otherHost a second host that keeps replacing the group, if any; an empty string if it is hidden
 * @param families the families to display
 * @param matchCount the number of leading families that the focus has selected
 * @param text the group in the Prometheus text format, possibly truncated
 * @param isTextComplete true if {@code text} contains all families
 */
public record GroupView(
        GroupRow row,
        GroupRules rules,
        Optional<GroupRow.Failure> lastFailure,
        Optional<Instant> missedRun,
        List<FamilyView> timeFamilies,
        String lastSource,
        Optional<String> otherHost,
        List<FamilyView> families,
        SeriesFocus focus,
        int matchCount,
        String text,
        boolean isTextComplete) {
    /** The maximum number of families on the page. */
    private static final int FAMILIES_MAX = 150;

    /** The maximum number of table lines on the page. Each series, quantile and bucket takes one line. */
    private static final int LINES_MAX = 350;

    private static final int LINES_PER_FAMILY_MAX = 200;
    private static final int SMALL_GROUP_FAMILIES_MAX = 4;
    private static final int SMALL_GROUP_SERIES_MAX = 20;

    /** The maximum size of the exposition text on the page. */
    private static final int TEXT_BYTES_MAX = 16 << 10;

    static GroupView of(StateView view, Group group, JobEvaluator evaluator, SeriesFocus focus, NameRules nameRules) {
        List<GroupFamily> groupFamilies = group.families().toList();
        Map<String, Integer> ranks = new HashMap<>();
        List<GroupFamily> shown = groupFamilies.stream()
                .filter(family -> focus.metric().isEmpty() || family.name().equals(focus.metric()))
                .sorted(Comparator.comparingInt(
                        family -> -ranks.computeIfAbsent(family.name(), any -> focus.rank(family.family()))))
                .limit(FAMILIES_MAX)
                .toList();
        List<FamilyView> families = buildFamilies(view, group, shown, focus);
        ByteBuilder text = new ByteBuilder(TEXT_BYTES_MAX);
        boolean isComplete = appendFamiliesAsText(text, groupFamilies, TEXT_BYTES_MAX);
        Redactor redactor = evaluator.redactor();
        return new GroupView(
                GroupRow.of(view, group, evaluator, 0, nameRules),
                GroupRules.of(view, group, redactor.permissions()),
                evaluator
                        .findFailure(group)
                        .or(() -> Optional.of(group.failure())
                                .filter(failure -> failure.timeNanos() != 0)
                                .map(failure ->
                                        FailureCause.of(group.key(), failure).redact(redactor)))
                        .map(GroupRow.Failure::of),
                evaluator.findMissedRunTime(group),
                Stream.of(PushTimeGauges.PUSH_TIME, PushTimeGauges.FAILURE_TIME)
                        .flatMap(timeFamily -> view.family(group.key(), timeFamily.name()).stream())
                        .map(timeFamily -> FamilyView.of(view, timeFamily, group.key(), SeriesFocus.NONE, 1))
                        .toList(),
                redactor.redactAddress(group.key(), group.sources().lastHost()),
                group.sources().competingHost().map(host -> redactor.redactAddress(group.key(), host)),
                families,
                focus,
                (int) shown.stream()
                        .filter(family -> !focus.metric().isEmpty() || focus.rank(family.family()) > 0)
                        .count(),
                new String(text.array(), 0, text.length(), StandardCharsets.UTF_8),
                isComplete);
    }

    /**
     * Shares the page's lines among the families, so that large families cannot hide small ones. A histogram or summary
     * may exceed its share to complete a series, but only at the expense of later histograms and summaries.
     */
    private static List<FamilyView> buildFamilies(
            StateView view, Group group, List<GroupFamily> groupFamilies, SeriesFocus focus) {
        int share = findLinesPerFamily(groupFamilies.stream()
                .mapToLong(family -> FamilyView.estimateLineCount(family.family()))
                .toArray());
        int distributionLines = LINES_MAX
                - groupFamilies.stream()
                        .map(GroupFamily::family)
                        .filter(family -> family.type().isScalar())
                        .mapToInt(family -> Math.min(family.metricCount(), share))
                        .sum();
        List<FamilyView> families = new ArrayList<>();
        for (GroupFamily groupFamily : groupFamilies) {
            if (groupFamily.metadata().type().isScalar()) {
                families.add(FamilyView.of(view, groupFamily, group.key(), focus, share));
            } else if (distributionLines > 0) {
                FamilyView family =
                        FamilyView.of(view, groupFamily, group.key(), focus, Math.min(distributionLines, share));
                distributionLines -= family.lineCount();
                families.add(family);
            } else {
                families.add(FamilyView.buildPreview(view, groupFamily, group.key()));
            }
        }
        return families;
    }

    /** Returns the largest limit per family with which families of the given line counts fit on the page. */
    private static int findLinesPerFamily(long[] lineCounts) {
        return IntStream.iterate(LINES_PER_FAMILY_MAX, limit -> limit - 1)
                .filter(limit -> LongStream.of(lineCounts)
                                .map(lines -> Math.min(lines, limit))
                                .sum()
                        <= LINES_MAX)
                .findFirst()
                .orElseThrow();
    }

    /**
     * Appends whole families in the Prometheus text format while they fit in {@code bytesMax}. Returns false if any
     * family was omitted.
     */
    private static boolean appendFamiliesAsText(ByteBuilder text, List<GroupFamily> families, int bytesMax) {
        for (GroupFamily groupFamily : families) {
            MetricFamily family = groupFamily.family();
            FamilyMetadata metadata = family.metadata();
            int startLength = text.length();
            if (startLength + family.byteCount() > bytesMax) {
                return false; // no need to render: the text is longer than the stored form
            }
            TextDialect.PROMETHEUS.appendHeader(
                    text, metadata.name(), metadata.help(), metadata.unit(), metadata.type());
            new TextEncoder(text, metadata.name(), TextDialect.PROMETHEUS).append(family);
            if (text.length() > bytesMax) {
                text.truncate(startLength);
                return false;
            }
        }
        return true;
    }

    /** Returns whether the family at a position is displayed expanded. */
    public boolean isExpanded(int position) {
        return position < matchCount || isSmall();
    }

    /** Returns true if the group is small enough to be displayed fully expanded. */
    private boolean isSmall() {
        return row.familyCount() <= SMALL_GROUP_FAMILIES_MAX && row.size().series() <= SMALL_GROUP_SERIES_MAX;
    }

    public int omittedFamilyCount() {
        return focus.metric().isEmpty() ? row.familyCount() - families.size() : 0;
    }
}

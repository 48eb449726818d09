package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.jobs.JobEvaluator;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.query.GroupSize;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.command.TypeConflictMessage;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The view model of one row in the group list.
 *
 * @param id a stable identifier of the group that is valid in an HTML attribute
 * @param labels the grouping labels, with {@code job} first
 * @param pushTime the time of the last successful push, or empty if there was none
 * @param failure the reason why the group is failing, or empty if it is not failing
 * @param preview the group's first few families, with one series each
 */
public record GroupRow(
        String id,
        GroupingKey key,
        boolean isExpired,
        GroupLinks links,
        List<Label> labels,
        Optional<Instant> pushTime,
        Optional<Failure> failure,
        int familyCount,
        GroupSize size,
        List<FamilyView> preview) {
    /**
     * The refused push or failed run that made a group fail.
     *
     * @param title a heading for the kind of failure, such as "Run failed"
     */
    public record Failure(String title, boolean isRefusal, Instant time, String reason, String source, String output) {
        public static Failure of(FailureCause failure) {
            String title = switch (failure.cause()) {
                case REFUSED -> "Push rejected";
                case CONDITION, EXIT_CODE -> "Run failed";
                case UNFINISHED -> "Run never finished; it started";
                case SCHEDULE -> "Invalid schedule";
            };
            return new Failure(
                    title,
                    failure.cause() == FailureCause.Cause.REFUSED,
                    DisplayFormat.toInstant(failure.timeNanos()),
                    TypeConflictMessage.simplify(failure.reason()),
                    failure.source(),
                    failure.output());
        }
    }

    private static final int LABELS_MAX = 12;
    private static final int TITLE_LENGTH_MAX = 80;

    /** The maximum length of a group's URL path in the group list. Longer paths appear only on the group page. */
    private static final int PATH_LENGTH_MAX = 2000;

    /** Returns the grouping labels that the group list displays, which are limited in number. */
    public List<Label> visibleLabels() {
        return labels.subList(0, Math.min(LABELS_MAX, labels.size()));
    }

    static List<Label> visibleLabels(GroupingKey key) {
        return GroupLinks.labelsWithJobFirst(key).stream().limit(LABELS_MAX).toList();
    }

    public int omittedLabelCount() {
        return labels.size() - visibleLabels().size();
    }

    /** Returns the job name, truncated for use as a title. */
    public String title() {
        return DisplayFormat.formatLabel(labels.get(0).value(), TITLE_LENGTH_MAX);
    }

    /**
     * Returns the URL path with which the group list deletes this group, or empty if the group has no path or the path
     * is too long.
     */
    public Optional<String> deletionPath() {
        return links.path().filter(path -> path.length() <= PATH_LENGTH_MAX);
    }

    static GroupRow of(StateView view, Group group, JobEvaluator evaluator, int previewCount, NameRules nameRules) {
        return new GroupRow(
                Long.toHexString(group.key().hash64()),
                group.key(),
                group.isExpired(),
                GroupLinks.of(group.key(), nameRules),
                GroupLinks.labelsWithJobFirst(group.key()),
                DisplayFormat.toOptionalInstant(group.pushTimeNanos()),
                evaluator.findFailure(group).map(Failure::of),
                group.families().size(),
                GroupSize.of(group),
                group.familyNames().stream()
                        .limit(previewCount)
                        .map(name -> Objects.requireNonNull(group.family(name)))
                        .map(groupFamily -> FamilyView.buildPreview(view, groupFamily, group.key()))
                        .toList());
    }
}

package dev.quorumgate.http.pages.view;

import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.gateway.jobs.JobEvaluator;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.PastRun;
import dev.quorumgate.gateway.query.GroupPath;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.runs.GroupFailures;
import dev.quorumgate.state.select.PromQl;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The view model of the job page, which shows one job with its checks and runs.
 *
 * @param checks the checks on the current page of the checks table
 * @param commonLabels the labels common to all checks, except {@code job}; empty if the job has only one check
 * @param primaryCheck the selected check, or otherwise the check that determines the job's state. It may be on another
 *     page of the table
 * @param selectedCheck the check whose runs and settings the user selected, or empty to show the whole job
 * @param isOnlyInRules true if a rule expects the job, but nothing of it is stored
 * @param canRetire true if something of the job is stored, and the user may delete all of it that is visible
 * @param rejection the latest rejected request that no run has followed
 */
public record JobPage(
        JobRow row,
        List<CheckRow> checks,
        Paging paging,
        List<Label> commonLabels,
        Optional<CheckRow> primaryCheck,
        Optional<CheckRow> selectedCheck,
        boolean isOnlyInRules,
        boolean canRetire,
        Optional<RefusedPush> rejection) {
    private static final Pattern DATE = Pattern.compile("20\\d\\d([-_]?\\d\\d){2}([T_ ].*)?");

    /** A row of the checks table on the job page. */
    public record CheckRow(
            Job.CheckState check,
            JobRow.NextRun nextRun,
            List<Label> commonLabels,
            NameRules nameRules,
            boolean hasDataToRetire) {
        /** Returns the ID that identifies the check in URLs and in the API. */
        public String id() {
            return Label.format(check.checkKey().labels());
        }

        public String htmlId() {
            return Long.toHexString(check.checkKey().hash64());
        }

        public String title() {
            String distinctLabels = JobRow.formatDistinctLabels(check.checkKey(), commonLabels);
            String labels = distinctLabels.isEmpty()
                    ? JobRow.formatDistinctLabels(check.checkKey(), List.of())
                    : distinctLabels;
            return labels.isEmpty()
                    ? "job=" + DisplayFormat.formatLabel(check.checkKey().job(), GroupsPage.VALUE_LENGTH_MAX)
                    : labels;
        }

        public String retireUrl() {
            return Links.buildUrl("api/v2/jobs/retire", "job", check.checkKey().job(), "check", id());
        }

        /**
         * Returns the URL that retires the checks of this check's host in all jobs, if it has the label
         * {@code instance}.
         */
        public Optional<String> retireHostUrl() {
            return check.checkKey().labels().stream()
                    .filter(label -> label.name().equals("instance")
                            && !label.value().isEmpty()
                            && check.lastGroup().labels().contains(label))
                    .map(label -> Links.buildUrl(
                            "api/v2/jobs/retire", "match", "{instance=" + PromQl.quote(label.value()) + "}"))
                    .findAny();
        }

        /** Returns the URL that resumes the check if it is paused, and otherwise pauses it. */
        public String pauseUrl() {
            return Links.buildUrl(
                    check.pause().isPresent() ? "api/v2/jobs/resume" : "api/v2/jobs/pause",
                    "job",
                    check.checkKey().job(),
                    "check",
                    id());
        }

        public boolean isPausedWithJob() {
            return check.pause().filter(Job.ActivePause::isWholeJob).isPresent();
        }

        public TimelineView timeline() {
            return new TimelineView(check.runs());
        }

        public boolean hasProblem() {
            return check.state().isProblem();
        }

        /**
         * Builds a shell command that pings this check with the previous command's exit code. Returns empty if no URL
         * path can identify the check.
         *
         * @param parameter an additional URL-encoded query parameter, or an empty string
         */
        public Optional<String> buildPingCommand(PageLayout layout, String parameter) {
            // If the run labels do not come from a ping, keep the full grouping key: a rule may match labels that it
            // omits from the check key.
            boolean hasRunLabelsFromPing = check.pingSettings()
                    .flatMap(description -> description.settings().runLabels())
                    .isPresent();
            GroupingKey key = hasRunLabelsFromPing ? check.checkKey() : check.lastGroup();
            return GroupPath.of(key, nameRules, this::shellExpressionIfPerRun).map(path -> {
                boolean lacksHost = check.lastGroup().hasLabel("instance") && !key.hasLabel("instance");
                String query = Stream.of(parameter, lacksHost ? "host=$(hostname)" : "")
                        .filter(part -> !part.isEmpty())
                        .collect(Collectors.joining("&"));
                return layout.buildPingCommand(path, query);
            });
        }

        /**
         * Returns a shell expression for a label value that changes from run to run, which the check key shows as
         * {@code *}. Returns empty if the value is constant.
         */
        private Optional<String> shellExpressionIfPerRun(Label label) {
            String checkKeyValue = check.checkKey()
                    .asMap()
                    .getOrDefault(label.name(), label.name().equals("instance") ? "" : label.value());
            return checkKeyValue.equals(label.value())
                    ? Optional.empty()
                    : Optional.of(toShellExpression(label, checkKeyValue));
        }
    }

    /**
     * Returns a shell expression that produces a per-run label value. Pod and container names are available as the host
     * name, but the script must supply dates and build IDs in {@code RUN_ID}.
     *
     * @param checkKeyValue the label's value in the check key, where {@code *} replaces the per-run part
     */
    private static String toShellExpression(Label label, String checkKeyValue) {
        return checkKeyValue.equals("*") || DATE.matcher(label.value()).matches() ? "${RUN_ID:?}" : "$(hostname)";
    }

    /**
     * A suggested setting, and the checks that may need it.
     *
     * @param rules the rules file entries that apply the setting to these checks
     */
    public record Advice(String message, String parameter, String rules, List<CheckRow> checks) {}

    /**
     * Builds the page of the named job, or returns empty if the job does not exist.
     *
     * @param checkId the ID of the selected check. If the check has been retired, the page shows the whole job
     */
    public static Optional<JobPage> of(
            String name, String checkId, long offset, PageData data, PageLayout layout, NameRules nameRules) {
        return of(name, checkId, offset, offset + Paging.PAGE_SIZE, data, layout, nameRules);
    }

    private static Optional<JobPage> of(
            String name,
            String checkId,
            long offset,
            long listedMax,
            PageData data,
            PageLayout layout,
            NameRules nameRules) {
        List<GroupingKey> checkKeys = new ArrayList<>();
        Optional<Job> foundJob = data.evaluator().findJobWithChecks(name, listedMax, (position, checkKey) -> {
            checkKeys.add(checkKey);
            // Always include the first check: it has the worst state, which every page explains.
            return position == 0
                    || (position >= offset && position < offset + Paging.PAGE_SIZE)
                    || (!checkId.isEmpty() && Label.format(checkKey.labels()).equals(checkId));
        });
        if (foundJob.isEmpty()) {
            return Optional.empty();
        }
        Paging paging = new Paging(offset, Math.min(foundJob.get().checkCount(), JobEvaluator.PAGED_CHECKS_MAX));
        if (paging.offset() != offset) {
            return of(name, checkId, paging.offset(), data, layout, nameRules);
        }
        Job job = foundJob.get();
        boolean isSelectionMissing = !checkId.isEmpty()
                && checkKeys.stream()
                        .noneMatch(key -> Label.format(key.labels()).equals(checkId));
        if (isSelectionMissing && listedMax < paging.total() && checkKeys.size() < job.checkCount()) {
            return of(name, checkId, offset, paging.total(), data, layout, nameRules);
        }
        List<Label> commonLabels = findCommonLabels(job);
        List<CheckRow> checkRows = job.checks().stream()
                .map(each -> new CheckRow(
                        each,
                        JobRow.NextRun.of(each.expectation(), each.state(), each.runningSince(), data.now()),
                        commonLabels,
                        nameRules,
                        hasDataToRetire(each, data)))
                .toList();
        List<CheckRow> pageRows = checkRows.stream()
                .filter(each -> paging.slice(checkKeys).contains(each.check.checkKey()))
                .toList();
        Optional<CheckRow> selectedCheck = checkRows.stream()
                .filter(each -> job.checkCount() > 1 && each.id().equals(checkId))
                .findFirst();
        Optional<CheckRow> primaryCheck = selectedCheck.or(
                () -> checkRows.stream().min(Comparator.comparing(each -> each.check.state() != job.state())));
        boolean isOnlyInRules = checkRows.stream().noneMatch(CheckRow::hasDataToRetire)
                && data.evaluator().findKeysToRetire(name, Optional.empty()).isEmpty();
        return Optional.of(new JobPage(
                JobRow.of(job, data),
                pageRows,
                paging,
                commonLabels,
                primaryCheck,
                selectedCheck,
                isOnlyInRules,
                !isOnlyInRules && canDeleteAllGroups(job, data, layout),
                data.rejections().findForJob(job)));
    }

    /** Returns false if only a rule expects the check. The lookups spare most checks a scan of the whole job. */
    private static boolean hasDataToRetire(Job.CheckState check, PageData data) {
        GroupingKey key = check.lastGroup();
        return data.stateView().byKey().get(key) != null
                || data.stateView().history().tombstones().byKey().get(key) != null
                || data.stateView().history().refusedGroups().byKey().get(key) != null
                || !data.evaluator()
                        .findKeysToRetire(key.job(), Optional.of(check.checkKey()))
                        .isEmpty();
    }

    private static List<Label> findCommonLabels(Job job) {
        return job.checkCount() < 2
                ? List.of()
                : GroupRow.visibleLabels(GroupingKey.of(job.commonLabels())).stream()
                        .skip(1)
                        .toList();
    }

    private static boolean canDeleteAllGroups(Job job, PageData data, PageLayout layout) {
        return layout.permissions().isAllowedForAll(Permission.DELETE)
                || (job.checks().stream().map(Job.CheckState::lastGroup).allMatch(layout::canDelete)
                        && data.evaluator().findKeysToRetire(job.name(), Optional.empty()).stream()
                                .allMatch(layout::canDelete));
    }

    public boolean hasMultipleChecks() {
        return row.job().checkCount() > 1;
    }

    /** Returns this page's URL without the offset, as the base for pagination links. */
    public String pagingBaseUrl() {
        return Links.buildUrl(
                "job",
                "name",
                row.job().name(),
                "check",
                selectedCheck.map(CheckRow::id).orElse(""));
    }

    /**
     * Returns the URL that selects a check and stays on the current page of the checks table. An empty ID selects the
     * whole job.
     */
    public String checkUrl(String checkId) {
        String offset = paging.offset() == 0 ? "" : Long.toString(paging.offset());
        return Links.buildUrl("job", "name", row.job().name(), "check", checkId, "offset", offset);
    }

    public String retireUrl() {
        return Links.buildUrl("api/v2/jobs/retire", "job", row.job().name());
    }

    public List<TimelineView.RunRow> buildRunRows() {
        return timeline()
                .buildRunRows(selectedCheck.map(each -> each.check.reports()).orElseGet(row.job()::reports));
    }

    public TimelineView timeline() {
        return selectedCheck.map(CheckRow::timeline).orElseGet(row::timeline);
    }

    public String pauseUrl() {
        return Links.buildUrl("api/v2/jobs/pause", "job", row.job().name());
    }

    public String resumeUrl() {
        return Links.buildUrl("api/v2/jobs/resume", "job", row.job().name());
    }

    /** Returns the latest failures of the selected check, or else of the checks on this page, newest first. */
    public List<PastRun> findFailures() {
        return selectedCheck.map(List::of).orElse(checks).stream()
                .flatMap(each -> each.check.failures().stream())
                .sorted(Comparator.comparing(PastRun::time).reversed())
                .limit(GroupFailures.RUNS_MAX)
                .toList();
    }

    /** Returns the job's advice, if it concerns any of the displayed checks. */
    public Optional<Advice> findAdvice() {
        List<CheckRow> concerned = selectedCheck.map(List::of).orElse(checks).stream()
                .filter(each -> each.check.advice().isPresent())
                .toList();
        return concerned.stream()
                .findFirst()
                .flatMap(each -> each.check.advice())
                .map(advice -> new Advice(advice.message(), advice.parameter(), advice.rule(), concerned));
    }
}

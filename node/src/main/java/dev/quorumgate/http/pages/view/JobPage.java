package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.query.GroupPath;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.Permission;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The view model of the job page, which shows one job with its checks and runs.
 *
 * @param checks the checks on the current page of the checks table
 * @param shared the labels common to all checks, except {@code job}; empty if the job has only one check
 * @param subject the selected check, or otherwise the check that determines the job's state. It may be on another page
 *     of the table
 * @param chosen the check whose runs and settings the user selected, or empty to show the whole job
 * @param mayRetire true if the user may delete all of the job's groups that are visible to the user
 */
public record JobPage(
        JobRow row,
        List<CheckRow> checks,
        Paging paging,
        List<Label> shared,
        Optional<CheckRow> subject,
        Optional<CheckRow> chosen,
        boolean mayRetire) {
    /** Matches a short container ID, which Docker uses as the container's host name. */
    private static final Pattern SHORT_ID = Pattern.compile("(?!\\d+$)[0-9a-f]{12}");

    private static final Pattern NAME_OF_A_RUN = Pattern.compile(".*(run|build|pipeline|job)_?(i?id|number)?");
    private static final Pattern DATE = Pattern.compile("20\\d\\d([-_]?\\d\\d){2}([T_ ].*)?");

    /** A row of the checks table on the job page. */
    public record CheckRow(Job.CheckState check, JobRow.NextRun next, List<Label> shared, NameRules names) {
        /** Returns the ID that identifies the check in URLs and in the API. */
        public String id() {
            return Label.format(check.address().labels());
        }

        public String key() {
            return Long.toHexString(check.address().hash64());
        }

        public String title() {
            String own = JobRow.ownLabels(check.address(), shared);
            String labels = own.isEmpty() ? JobRow.ownLabels(check.address(), List.of()) : own;
            return labels.isEmpty()
                    ? "job=" + DisplayFormat.label(check.address().job(), GroupsPage.VALUE_LENGTH_MAX)
                    : labels;
        }

        public String retiring() {
            return Links.to("api/v2/jobs/retire", "job", check.address().job(), "check", id());
        }

        public TimelineView strip() {
            return new TimelineView(check.runs());
        }

        public boolean hasProblem() {
            return check.state() == Job.State.FAILING || check.state() == Job.State.OVERDUE || check.isSilent();
        }

        /**
         * Builds a shell command that pings this check with the previous command's exit code. Returns empty if no URL
         * path can identify the check.
         *
         * @param parameter an additional URL-encoded query parameter, or an empty string
         */
        public Optional<String> pingLine(PageLayout frame, String parameter) {
            // If the run labels do not come from a ping, keep the full grouping key: a rule may match labels that it
            // omits from the check key.
            boolean isOfPing = check.description()
                    .flatMap(known -> known.settings().runLabels())
                    .isPresent();
            GroupingKey key = isOfPing ? check.address() : check.lastGroup();
            return GroupPath.of(key, names, this::generated).map(path -> {
                boolean lacksHost = check.lastGroup().has("instance") && !key.has("instance");
                String query = Stream.of(parameter, lacksHost ? "host=$(hostname)" : "")
                        .filter(part -> !part.isEmpty())
                        .collect(Collectors.joining("&"));
                return frame.pingLine(path, query);
            });
        }

        /**
         * Returns a shell expression for a label value that changes from run to run, which the check key shows as
         * {@code *}. Returns empty if the value is constant.
         */
        private Optional<String> generated(Label label) {
            String lasting = check.address()
                    .asMap()
                    .getOrDefault(label.name(), label.name().equals("instance") ? "" : label.value());
            return lasting.equals(label.value()) ? Optional.empty() : Optional.of(shellValue(label, lasting));
        }
    }

    /**
     * Returns a shell expression that produces a per-run label value. Pod and container names are available as the host
     * name, but the script must supply dates and build IDs in {@code RUN_ID}.
     *
     * @param lasting the label's value in the check key, where {@code *} replaces the per-run part
     */
    static String shellValue(Label label, String lasting) {
        String prefix = lasting.substring(0, Math.max(0, lasting.lastIndexOf('*')));
        String generated = label.value().substring(prefix.length());
        boolean isHost = !NAME_OF_A_RUN.matcher(label.name()).matches()
                && !DATE.matcher(generated).matches()
                && (!lasting.equals("*") || SHORT_ID.matcher(generated).matches());
        return isHost
                ? "$(hostname)"
                : URLEncoder.encode(prefix, StandardCharsets.UTF_8).replace("+", "%20") + "${RUN_ID:?}";
    }

    /**
     * A suggested setting, and the checks that may need it.
     *
     * @param rules the rules file entries that apply the setting to these checks
     */
    public record Advice(String sentence, String parameter, String rules, List<CheckRow> checks) {}

    /**
     * Builds the page of the named job, or returns empty if the job does not exist.
     *
     * @param check the ID of the selected check. If the check has been retired, the page shows the whole job
     */
    public static Optional<JobPage> of(
            String name, String check, long offset, PageData data, PageLayout frame, NameRules names) {
        List<GroupingKey> addresses = new ArrayList<>();
        Optional<Job> found = data.judge().page(name, (position, address) -> {
            addresses.add(address);
            // Always include the first check: it has the worst state, which every page explains.
            return position == 0
                    || (position >= offset && position < offset + Paging.ROWS)
                    || (!check.isEmpty() && Label.format(address.labels()).equals(check));
        });
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Paging paging = new Paging(offset, addresses.size());
        if (paging.offset() != offset) {
            return of(name, check, paging.offset(), data, frame, names);
        }
        Job job = found.get();
        List<Label> shared = sharedLabels(addresses);
        List<CheckRow> described = job.checks().stream()
                .map(each -> new CheckRow(
                        each,
                        JobRow.NextRun.of(each.expectation(), each.state(), each.runningSince(), data.now()),
                        shared,
                        names))
                .toList();
        List<CheckRow> listed = described.stream()
                .filter(each -> paging.of(addresses).contains(each.check.address()))
                .toList();
        Optional<CheckRow> chosen = described.stream()
                .filter(each -> job.checkCount() > 1 && each.id().equals(check))
                .findFirst();
        Optional<CheckRow> subject = chosen.or(
                () -> described.stream().min(Comparator.comparing(each -> each.check.state() != job.state())));
        return Optional.of(new JobPage(
                JobRow.of(job, data), listed, paging, shared, subject, chosen, mayDeleteAll(job, data, frame)));
    }

    private static List<Label> sharedLabels(List<GroupingKey> addresses) {
        return addresses.size() < 2
                ? List.of()
                : GroupRow.firstLabels(addresses.get(0)).stream()
                        .skip(1)
                        .filter(label -> addresses.stream()
                                .allMatch(other -> other.labels().contains(label)))
                        .toList();
    }

    private static boolean mayDeleteAll(Job job, PageData data, PageLayout frame) {
        return frame.user().mayAll(Permission.DELETE)
                || (job.checks().stream().map(Job.CheckState::lastGroup).allMatch(frame::mayDelete)
                        && data.judge().keysOf(job.name(), Optional.empty()).stream()
                                .allMatch(frame::mayDelete));
    }

    public boolean hasSeveral() {
        return row.job().checkCount() > 1;
    }

    /** Returns this page's URL without the offset, as the base for pagination links. */
    public String address() {
        return Links.to(
                "job",
                "name",
                row.job().name(),
                "check",
                chosen.map(CheckRow::id).orElse(""));
    }

    /**
     * Returns the URL that selects a check and stays on the current page of the checks table. An empty ID selects the
     * whole job.
     */
    public String link(String check) {
        String offset = paging.offset() == 0 ? "" : Long.toString(paging.offset());
        return Links.to("job", "name", row.job().name(), "check", check, "offset", offset);
    }

    public String retiring() {
        return Links.to("api/v2/jobs/retire", "job", row.job().name());
    }

    public List<TimelineView.LogRow> log() {
        return strip().log(chosen.map(each -> each.check.reports()).orElseGet(row.job()::reports));
    }

    public TimelineView strip() {
        return chosen.map(CheckRow::strip).orElseGet(row::strip);
    }

    /** Returns the last failure that has output, if its run is too old to appear in the runs table. */
    public Optional<FailureCause> olderOutput() {
        return row.job()
                .lastOutput()
                .filter(fault -> chosen.isEmpty()
                        && !subject().flatMap(each -> each.check.failure()).equals(Optional.of(fault))
                        && log().stream()
                                .map(TimelineView.LogRow::run)
                                .noneMatch(run -> run.output().equals(fault.output())));
    }

    /**
     * Returns the suggested settings for the displayed checks. A setting that several checks need appears only once.
     */
    public List<Advice> advice() {
        Map<List<String>, Map<CheckRow, String>> rules = new LinkedHashMap<>();
        for (CheckRow each : chosen.map(List::of).orElse(checks)) {
            for (Job.Advice advice : each.check.advice()) {
                rules.computeIfAbsent(List.of(advice.sentence(), advice.parameter()), any -> new LinkedHashMap<>())
                        .put(each, advice.rule());
            }
        }
        return rules.entrySet().stream()
                .map(same -> new Advice(
                        same.getKey().get(0),
                        same.getKey().get(1),
                        same.getValue().values().stream().distinct().collect(Collectors.joining()),
                        List.copyOf(same.getValue().keySet())))
                .toList();
    }
}

package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.text.Quantities;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.select.GroupSelector;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says why a check has its state, what will end it, and which setting it may need. The sentences have no times, which a page shows in local time. */
record Explanations(Verdict verdict) {
    private static final int COMPARED_MAX = 20;
    private static final Pattern WITH_STAR = Pattern.compile("([\\w.-]+-)?\\*(-\\d+)?");

    String of(CheckRuns check) {
        Optional<Expectation> expectation = verdict.expectationOf(check);
        return switch (verdict.stateOf(check)) {
            case FAILING -> of(verdict.failureOf(check).orElseThrow());
            case OVERDUE ->
                "It has missed a run by " + scheduleOf(check) + ", and is overdue until "
                        + (expectation.orElseThrow().checks().size() > 1
                                ? "any check with that schedule runs."
                                : "it runs, or is retired.");
            case NEW ->
                check.policy().isLearned()
                        ? "It has no schedule, and is new until you set one, or its runs show an interval, which takes at least five."
                        : "It has never run, and is new until its first run comes or is overdue.";
            case OK -> {
                if (Failures.last(check).isPresent()) {
                    yield check.policy().failAfter() > 1
                            ? "Its last run has failed, but it takes "
                                    + check.policy().failAfter() + " failures in a row to fail."
                            : "Its only run has failed, but two new groups have succeeded since.";
                }
                if (isSilent(check)) {
                    yield "It has missed a run, but any group meets " + scheduleOf(check) + ".";
                }
                yield check.policy().isLearned() || check.policy().schedule().isPresent()
                        ? "No run is overdue by " + scheduleOf(check) + ", so it is ok until a run fails or is missed."
                        : "It is never expected, so it is ok until a run fails.";
            }
        };
    }

    private static String of(Failures.Failure failure) {
        String sentence = switch (failure.source()) {
            case PING ->
                failure.fault().cause() == Fault.Cause.UNFINISHED
                        ? "A run has not ended in time, so it is failing until that run or a later one succeeds"
                        : "Its last run has failed, so it is failing until a ping reports a success";
            case CONDITION -> "A pushed value meets failed_when, so it is failing until a push has a good value";
            case PROCESS ->
                "A process has met failed_when, so it is failing until a later process "
                        + (failure.fault().host().isEmpty() ? "" : "of that host ") + "succeeds";
            case LAST_SUCCESS -> "Its last_success is missing or too old, so it is failing until a push renews that";
            case REFUSAL -> "Its last push was refused, so it is failing until a push is accepted";
        };
        return sentence + (failure.isOneOff() ? ", or two new groups succeed in later runs." : ".");
    }

    private static String scheduleOf(CheckRuns check) {
        return check.policy()
                .plan()
                .rule()
                .map(number -> "the schedule of rule " + number)
                .orElse(check.policy().isLearned() ? "its learned interval" : "the schedule that a ping has stated");
    }

    /** Returns whether a check would be overdue if its rule judged it alone. */
    boolean isSilent(CheckRuns check) {
        return check.policy().isShared()
                && verdict.stateOf(check) == Job.State.OK
                && !check.isOneOff()
                && Expectation.stated(List.of(check), true)
                        .filter(own -> own.due().isOverdue(verdict.now()))
                        .isPresent();
    }

    List<Job.Advice> adviceFor(CheckRuns check) {
        List<Job.Advice> advice = new ArrayList<>();
        if (check.policy().runLabels().isEmpty()) {
            runLabelsFor(check).ifPresent(advice::add);
        }
        verdict.expectationOf(check)
                .filter(any -> check.policy().isLearned())
                .flatMap(known -> known.schedule().get())
                .filter(Schedule::isRegular)
                .ifPresent(learned -> advice.add(scheduleFor(check, learned.interval())));
        return advice;
    }

    /** The rule must match no other check, or that would meet its schedule. */
    private Job.Advice scheduleFor(CheckRuns check, Duration ofJob) {
        Duration pause = Duration.ofSeconds(check.longestPauseSeconds());
        boolean isOneOfSeveral = verdict.checks().size() > 1 && !check.isOneOff();
        String interval = Quantities.shortText(
                rounded(isOneOfSeveral && pause.compareTo(ofJob.multipliedBy(2)) > 0 ? pause : ofJob));
        List<Label> match = new ArrayList<>((isOneOfSeveral
                        ? check.check().key().labels()
                        : GroupingKey.ofJob(verdict.facts().name()))
                .labels());
        verdict.checks().stream()
                .limit(isOneOfSeveral ? COMPARED_MAX : 0)
                .flatMap(other -> other.check().key().labels().names().stream())
                .distinct()
                .filter(name -> !check.check().latest().key().has(name))
                .limit(GroupSelector.MATCHERS_MAX / 2)
                .forEach(name -> match.add(new Label(name, "")));
        return new Job.Advice(
                "A learned interval raises only an alert of the severity info. This makes it a schedule.",
                "expected_every=" + interval,
                rule(match, "expected_every: " + interval));
    }

    private Optional<Job.Advice> runLabelsFor(CheckRuns check) {
        List<Label> job = GroupingKey.ofJob(verdict.facts().name()).labels();
        if (hasReplicas(check.check())
                || (isSilent(check) && check.check().groups().size() == 1)) {
            return Optional.of(runLabels(
                    "If each group has to succeed by itself, say for all of them that no label changes from run to run.",
                    job,
                    List.of()));
        }
        if (isSilent(check) && check.check().lastingLabels().size() > 1) {
            return Optional.of(runLabels(
                    "If each check has to meet the schedule, name the labels of its pods.",
                    job,
                    differingLabels(check, check)));
        }
        Optional<Failures.Failure> failure = verdict.failureOf(check);
        if (failure.filter(known -> known.source() == Report.Source.PROCESS
                        && check.reports().stream()
                                .anyMatch(later -> later.source() == known.source()
                                        && !later.isFailure()
                                        && later.beginNanos() > known.fault().timeNanos()))
                .isPresent()) {
            return Optional.of(runLabels(
                    "Another host has succeeded since. If any host can do the work, say so.",
                    job,
                    List.of(JobSettings.HOST)));
        }
        long since = check.check().latest().latestNanos();
        return verdict.stateOf(check).rank() == Job.State.OK.rank()
                ? Optional.empty()
                : verdict.checks().stream()
                        .filter(other -> !other.equals(check)
                                && !(check.check().hasContainers()
                                        && other.check().hasContainers()) // two CronJobs
                                && verdict.failureOf(other).isEmpty()
                                && other.lastRunNanos() > since
                                && (other.lastRunNanos() - since >= check.gapNanos() || other.isOneOff()))
                        .limit(COMPARED_MAX)
                        .map(other -> differingLabels(check, other))
                        .min(Comparator.comparingInt(List::size))
                        .filter(names -> !names.isEmpty())
                        .map(names -> runLabels(
                                "A check with another " + String.join(" and ", names)
                                        + " has run since. If it does the same work, make them one check.",
                                job,
                                names));
    }

    /** Returns whether the last two containers of a check live side by side, instead of following each other. */
    private static boolean hasReplicas(Check check) {
        List<GroupRuns> groups = check.groups();
        return groups.size() > 1
                && GroupRuns.mayHaveRepeated(
                        check.latest().group(), Duration.ofHours(1).toNanos())
                && GroupRuns.firstRunNanos(check.latest().group())
                        < groups.get(groups.size() - 2).group().lastRunNanos();
    }

    /** Includes the labels with a star, because a list replaces the default. */
    private static List<String> differingLabels(CheckRuns one, CheckRuns other) {
        List<Label> shared = one.check().lastingLabels();
        shared.retainAll(other.check().lastingLabels());
        return Stream.of(one, other)
                .flatMap(each -> each.check().latest().key().labels().stream())
                .filter(label -> !shared.contains(label))
                .map(Label::name)
                .filter(NameRules.LEGACY::allowsLabel)
                .distinct()
                .sorted()
                .toList();
    }

    private static Job.Advice runLabels(String sentence, List<Label> match, List<String> names) {
        return new Job.Advice(sentence, "run_labels=" + String.join(",", names), rule(match, "run_labels: " + names));
    }

    /** A nightly job pauses for a day, even if that was a second less. */
    private static Duration rounded(Duration interval) {
        ChronoUnit unit = interval.toHours() >= 6
                ? ChronoUnit.HOURS
                : interval.toSeconds() >= 55 ? ChronoUnit.MINUTES : ChronoUnit.SECONDS;
        return interval.plus(unit.getDuration().dividedBy(2)).truncatedTo(unit);
    }

    static String rule(List<Label> match, String settings) {
        return match.stream()
                .filter(label -> NameRules.LEGACY.allowsLabel(label.name()))
                .map(label -> label.name()
                        + (WITH_STAR.matcher(label.value()).matches()
                                        && !label.name().equals(GroupingKey.JOB)
                                ? "=~\""
                                        + label.value()
                                                .replaceFirst("\\d$", "$0(-.+)?")
                                                .replace("*", ".+")
                                : "=\"" + escaped(label.value()))
                        + "\"")
                .collect(Collectors.joining(",", "- match: '{", "}'\n  " + settings + "\n"));
    }

    private static String escaped(String value) {
        // Only ASCII, because YAML does not take all characters.
        StringBuilder escaped = new StringBuilder();
        value.codePoints()
                .forEach(c -> escaped.append(
                        c < ' ' || c > '~' || c == '"' || c == '\\' || c == '\''
                                ? String.format(Locale.ROOT, c > 0xFFFF ? "\\U%08x" : "\\u%04x", c)
                                : Character.toString(c)));
        return escaped.toString();
    }
}

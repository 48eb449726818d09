package dev.quorumgate.gateway.delete;

import dev.quorumgate.gateway.jobs.JobEvaluator;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.LabelMatcher;
import dev.quorumgate.state.select.SelectorParser;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * A request to retire a job, or one of its checks.
 *
 * @param check the address, in which the job may be left out
 * @param expectedCount nothing is retired if a dry run would find another number of groups
 */
public record Retirement(String job, Optional<String> check, OptionalLong expectedCount) {
    public static final String JOB = "job";
    public static final String CHECK = "check";
    private static final int NAMED_MAX = 10;

    /**
     * The groups that would be retired, stored or not, as far as the client may see them.
     *
     * @param isPartial whether the client may delete groups that it may not scrape
     */
    public record Preview(List<GroupingKey> keys, boolean isPartial, List<String> warnings) {}

    /**
     * The result of a retirement.
     *
     * @param deletion the id for an undo; empty if the trash has nothing of it, or could not be read
     */
    public record Done(long groups, int notRestorable, OptionalLong deletion, List<String> warnings) {}

    public Retirement {
        if (job.isEmpty()) {
            throw RequestException.invalid(JOB, "a job name is required");
        }
    }

    /** An id is no selector if it was cut, or has unusual names. So the ids of the job are tried first. */
    Optional<GroupingKey> address(JobEvaluator judge) {
        return check.map(id -> {
            List<GroupingKey> same = addresses(judge).stream()
                    .filter(each -> Label.format(each.labels()).equals(id))
                    .toList();
            return same.size() == 1 ? same.get(0) : parse(id);
        });
    }

    private GroupingKey parse(String id) {
        List<Label> labels = new ArrayList<>(List.of(new Label(GroupingKey.JOB, job)));
        try {
            for (LabelMatcher matcher : SelectorParser.selector(List.of(id)).matchers()) {
                if (matcher.operator() != LabelMatcher.Operator.EQUAL) {
                    throw invalidCheck("only the = operator is supported");
                }
                if (!matcher.name().equals(GroupingKey.JOB)) {
                    labels.add(new Label(matcher.name(), matcher.value()));
                } else if (!matcher.value().equals(job)) {
                    throw invalidCheck("this check belongs to another job");
                }
            }
            return GroupingKey.of(labels);
        } catch (InvalidParameterException | IllegalArgumentException e) {
            throw invalidCheck(String.valueOf(e.getMessage()));
        }
    }

    private static RequestException invalidCheck(String why) {
        return RequestException.invalid(CHECK, "expected a check ID, such as {instance=\"db-1\"}; " + why);
    }

    /** Says why there is no key to retire. */
    RequestException notFound(JobEvaluator judge) {
        List<GroupingKey> known = addresses(judge);
        Optional<GroupingKey> address = address(judge);
        String subject =
                address.map(key -> "check " + Label.format(key.labels())).orElse("job \"" + job + "\"");
        if (known.isEmpty()) {
            return new RequestException(RefusalReason.NOT_FOUND, "there is no job \"" + job + "\"");
        }
        if (address.map(known::contains).orElse(true)) {
            return new RequestException(
                    RefusalReason.NOT_FOUND,
                    "there is nothing to retire, because only a rule expects the " + subject
                            + "; remove its schedule from the rules");
        }
        return new RequestException(
                RefusalReason.NOT_FOUND,
                "there is no " + subject + "; the job has "
                        + known.stream()
                                .limit(NAMED_MAX)
                                .map(key -> Label.format(key.labels()))
                                .collect(Collectors.joining(", "))
                        + (known.size() > NAMED_MAX ? " and others" : ""));
    }

    private List<GroupingKey> addresses(JobEvaluator judge) {
        return judge.job(job).map(Job::checks).orElse(List.of()).stream()
                .map(Job.CheckState::address)
                .toList();
    }

    /** Returns whether a rule that names the job is left without a group. */
    boolean staysExpected(Rules rules, List<GroupingKey> retired, List<GroupingKey> remaining) {
        return rules.positionsExpecting(job).stream()
                .map(position -> rules.list().get(position).selector())
                .anyMatch(selector -> (check.isEmpty() || retired.stream().anyMatch(selector::matches))
                        && remaining.stream().noneMatch(selector::matches));
    }
}

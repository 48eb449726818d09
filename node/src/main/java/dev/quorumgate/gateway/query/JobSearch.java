package dev.quorumgate.gateway.query;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.gateway.jobs.JobEvaluator;
import dev.quorumgate.gateway.jobs.JobList;
import dev.quorumgate.gateway.jobs.model.JobOrder;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.runs.PingHistory;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.Selection;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.Placeholders;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the jobs with a group that matches a search, whether the group is stored, expired, deleted, rejected or only
 * expected. As in alerts, a group also has its rule's {@code labels}. The hosts of its stored runs count as values of
 * the label {@code host}.
 */
public final class JobSearch {
    private static final String HOST = "host";

    private final Rules rules;
    private final Selection selection;
    private final WordMatcher words;
    private final boolean selectsHost;

    /** The names of the matching jobs. A list needs less memory than a set, and there may be as many jobs as groups. */
    private final List<String> matchingJobs = new ArrayList<>();

    private JobSearch(SearchQuery search, Rules rules) {
        this.rules = rules;
        this.selection = Selection.forRead(search.selector());
        this.words = new WordMatcher(search.words());
        this.selectsHost = search.selector().matchers().stream()
                .anyMatch(matcher -> matcher.name().equals(HOST));
    }

    /** Returns the jobs that match the search. */
    public static JobList findJobs(SearchQuery search, JobEvaluator evaluator, JobOrder order)
            throws SelectorTooExpensiveException, InvalidParameterException {
        return search.isEmpty()
                ? JobList.of(evaluator, any -> true, order)
                : JobList.ofNames(evaluator, findJobNames(search, evaluator), order);
    }

    /** Returns the distinct names of the jobs that match a search, in natural order. */
    static List<String> findJobNames(SearchQuery search, JobEvaluator evaluator)
            throws SelectorTooExpensiveException, InvalidParameterException {
        JobSearch jobSearch = new JobSearch(search, evaluator.view().rules().document());
        return search.selector().programSize() > 0
                ? SelectorExecutor.runExclusively(() -> jobSearch.findJobNames(evaluator))
                : jobSearch.findJobNames(evaluator);
    }

    private List<String> findJobNames(JobEvaluator evaluator) throws SelectorTooExpensiveException {
        StateView view = evaluator.view();
        addMatchingJobs(view.byKey());
        addMatchingJobs(view.history().tombstones().byKey());
        for (GroupingKey key : findKeysWithoutGroup(view)) {
            if (evaluator.isVisible(key)) {
                addJobIfMatches(Placeholders.forExpectedGroup(key, 0));
            }
        }
        return matchingJobs.stream().sorted().distinct().toList();
    }

    private List<GroupingKey> findKeysWithoutGroup(StateView view) {
        List<GroupingKey> keys = new ArrayList<>();
        view.history().refusedGroups().byKey().forEachEntry((key, entry) -> keys.add(key));
        view.history()
                .runCounters()
                .byJob()
                .forEachEntry(
                        (job, counters) -> counters.jobWideSettings().ifPresent(settings -> keys.add(settings.key())));
        for (String job : rules.expectedJobs()) {
            // A rule's selector lacks its groups' other labels, so team!=a would match every job of team a.
            Map<Integer, GroupSelector> unmet = new LinkedHashMap<>();
            rules.findExpectations(job).forEach(rule -> unmet.put(rule.ruleIndex(), rule.selector()));
            removeMatching(unmet, job, view.byKey(), any -> true);
            removeMatching(unmet, job, view.history().tombstones().byKey(), Group::isExpired);
            unmet.values().forEach(selector -> keys.add(selector.commonKey()));
        }
        return keys;
    }

    private void removeMatching(
            Map<Integer, GroupSelector> unmet,
            String job,
            SortedTree<GroupingKey, Group> groups,
            Predicate<Group> filter) {
        groups.visitFrom(GroupingKey.ofJob(job), (key, group) -> {
            if (key.job().equals(job) && filter.test(group)) {
                rules.removeMatching(unmet.keySet(), key);
            }
            return key.job().equals(job) && !unmet.isEmpty();
        });
    }

    private void addMatchingJobs(SortedTree<GroupingKey, Group> groups) throws SelectorTooExpensiveException {
        for (Leaf<GroupingKey, Group> leaf : groups) {
            for (int i = 0; i < leaf.size(); i++) {
                addJobIfMatches(leaf.value(i));
            }
        }
    }

    private void addJobIfMatches(Group group) throws SelectorTooExpensiveException {
        String job = group.key().job();
        if (!matchingJobs.isEmpty() && matchingJobs.get(matchingJobs.size() - 1).equals(job)) {
            return;
        }
        // A matcher uses the first label with its name, so the rule's labels take precedence.
        List<Label> labels = new ArrayList<>(rules.labelsOf(group.key()));
        labels.addAll(group.key().labels());
        List<Label> hosts = findHosts(group.runs());
        if (isSelected(labels, hosts)) {
            labels.addAll(hosts);
            if (words.matches(group, labels)) {
                matchingJobs.add(job);
            }
        }
    }

    private boolean isSelected(List<Label> labels, List<Label> hosts) throws SelectorTooExpensiveException {
        if (!selectsHost || hosts.isEmpty()) {
            return selection.isSelected(labels);
        }
        for (Label host : hosts) {
            if (selection.isSelected(
                    Stream.concat(labels.stream(), Stream.of(host)).toList())) {
                return true;
            }
        }
        return false;
    }

    private static List<Label> findHosts(RunHistory runs) {
        if (runs.isEmpty()) {
            return List.of();
        }
        return Stream.concat(
                        runs.allRuns().map(Run::host),
                        runs.pings().openStarts().stream().map(PingHistory.Start::host))
                .filter(host -> !host.isEmpty())
                .distinct()
                .map(host -> new Label(HOST, host))
                .toList();
    }
}

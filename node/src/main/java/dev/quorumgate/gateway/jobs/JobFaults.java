package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.TreeCursor;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.select.HostName;
import dev.quorumgate.state.view.Group;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Decides which failures of groups count for their job, and which groups fail often. For one use. */
final class JobFaults {
    private static final int RECENT_RUNS = 10;
    private static final int RELAPSES_MIN = 3;

    /** This many good runs in a row end the warning. */
    private static final int RECOVERY_RUNS = 3;

    private final JobJudge judge;
    private final String job;
    private final Map<Long, Succession> successions = new HashMap<>();
    private final List<Counted> failing = new ArrayList<>();
    private final Map<GroupingKey, Job.Flaky> flaky = new TreeMap<>();
    private @Nullable Map<Long, List<JudgedGroup>> byRole;

    /** A failure, with the labels that stay the same if the next run fails too. */
    record Counted(Fault fault, GroupingKey subject) {}

    JobFaults(JobJudge judge, String job) {
        this.judge = judge;
        this.job = job;
    }

    List<Counted> failing() {
        return failing;
    }

    List<Job.Flaky> flaky() {
        return List.copyOf(flaky.values());
    }

    /** Adds the refusal of a group that is not stored. */
    void add(Fault refusal) {
        HostName host = HostName.of(refusal.key());
        failing.add(new Counted(refusal, host.isGenerated() ? host.role() : refusal.key()));
    }

    void add(JudgedGroup judged) {
        Group group = judged.group();
        Fault fault = judged.fault();
        int needed = judge.failAfter(group.key());
        List<List<Boolean>> results = new ArrayList<>();
        GroupingKey subject = group.key();
        HostName host = fault == null || judged.facts().isAlone() ? null : HostName.of(group.key());
        if (host != null
                && (judged.isOneOff() || !host.cronJob().isEmpty() || (host.isGenerated() && !judged.hasSucceeded()))) {
            Succession succession = successionOf(judged, host, needed);
            if (succession.replaces(group, host)) {
                return;
            }
            if (host.isGenerated() || succession.isOfContainers()) {
                subject = host.role();
                results.add(needed > 1 ? succession.results(true) : List.of());
            }
        }
        results.addAll(judged.results(
                group.runs().pings().open().isEmpty()
                        ? 0
                        : judge.nowNanos() - judge.runLimit(group).toNanos()));
        if (fault != null
                && (needed == 1
                        || !fault.isOfRun()
                        || results.stream().anyMatch(each -> each.size() - 1 - each.lastIndexOf(false) >= needed))) {
            failing.add(new Counted(fault, subject));
        } else if (needed == 1) {
            results.forEach(each -> noteIfFlaky(group.key(), each));
        }
    }

    private Succession successionOf(JudgedGroup judged, HostName host, int needed) {
        if (byRole == null) {
            TreeCursor<GroupingKey, Group> stored =
                    new TreeCursor<>(judge.view().byKey());
            byRole = judge.groupsOf(job).stream()
                    .collect(Collectors.groupingBy(each -> Roles.of(each.group().key(), stored)));
        }
        Long role = Roles.of(host);
        List<JudgedGroup> alike = byRole.getOrDefault(role, List.of());
        return successions.computeIfAbsent(role, any -> {
            Succession succession =
                    new Succession(alike, judge.scheduleOf(job, judged.facts().rule()));
            if (needed == 1
                    && succession.isOfContainers()
                    && succession.latest().fault() == null) {
                noteIfFlaky(host.role(), succession.results(false));
            }
            return succession;
        });
    }

    private void noteIfFlaky(GroupingKey key, List<Boolean> results) {
        List<Boolean> recent = results.subList(Math.max(0, results.size() - RECENT_RUNS), results.size());
        long relapses = IntStream.range(0, recent.size())
                .filter(i -> recent.get(i) && (i == 0 || !recent.get(i - 1)))
                .count();
        if (relapses >= RELAPSES_MIN && recent.lastIndexOf(true) >= recent.size() - RECOVERY_RUNS) {
            flaky.put(key, new Job.Flaky(key, Collections.frequency(recent, true), recent.size()));
        }
    }
}

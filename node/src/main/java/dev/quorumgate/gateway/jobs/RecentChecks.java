package dev.quorumgate.gateway.jobs;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Selects the checks whose runs a job's timeline and its table of runs show. */
record RecentChecks(JobEvaluation evaluation) {
    private static final int LATEST_MAX = 100;
    private static final int FEW = 20;

    /** The number of periods with failures, of up to an hour each, that a timeline can show. */
    private static final int PERIODS_MAX = 10 * RunTimeline.LENGTH;

    /**
     * Evaluates the checks in full.
     *
     * @param hasRunTable false for a row of the job list, which beyond a few checks needs only one for each run
     */
    List<CheckRuns> open(boolean hasRunTable) {
        List<CheckSummary> all = evaluation.summaries();
        Stream<CheckSummary> selected = all.size() <= JobChecks.UNCACHED_MAX ? all.stream() : select(hasRunTable);
        return selected.map(evaluation::open).distinct().toList();
    }

    private Stream<CheckSummary> select(boolean hasRunTable) {
        List<CheckSummary> all = evaluation.summaries();
        long periodNanos = TimeUnit.SECONDS.toNanos(
                RunTimeline.burstGapSeconds(evaluation.snapshot().history(), Optional.empty()));
        List<CheckSummary> latest = JobEvaluation.first(LATEST_MAX, all.stream(), CheckSummary.LATEST_RUN);
        return Stream.of(
                        hasRunTable ? latest : oneForEachRun(latest, periodNanos),
                        oneForEachFailedPeriod(periodNanos),
                        JobEvaluation.first(
                                FEW,
                                evaluation.troubled().stream()
                                        .filter(check -> check.trouble().lastFailureNanos() != 0),
                                Comparator.comparingLong(
                                        check -> -check.trouble().lastFailureNanos())),
                        JobEvaluation.first(
                                FEW, all.stream().filter(CheckSummary::hasSkippedRun), CheckSummary.LATEST_RUN),
                        findRunning())
                .flatMap(Collection::stream);
    }

    private static List<CheckSummary> oneForEachRun(List<CheckSummary> latestFirst, long periodNanos) {
        List<CheckSummary> selected = new ArrayList<>();
        int runs = 1;
        for (int i = 0; i < latestFirst.size(); i++) {
            boolean isEarlierRun = i > 0
                    && latestFirst.get(i - 1).lastRunNanos()
                                    - latestFirst.get(i).lastRunNanos()
                            >= periodNanos;
            runs += isEarlierRun ? 1 : 0;
            if (i < FEW || (isEarlierRun && runs <= RunTimeline.LENGTH)) {
                selected.add(latestFirst.get(i));
            }
        }
        return selected;
    }

    /** One failed check is enough to show a run as failed. */
    private Collection<CheckSummary> oneForEachFailedPeriod(long periodNanos) {
        NavigableMap<Long, CheckSummary> byPeriod = new TreeMap<>();
        for (CheckSummary check : evaluation.troubled()) {
            check.trouble().failureTimes().forEach(nanos -> {
                byPeriod.putIfAbsent(nanos / periodNanos, check);
                if (byPeriod.size() > PERIODS_MAX) {
                    byPeriod.pollFirstEntry();
                }
            });
        }
        return byPeriod.values();
    }

    private List<CheckSummary> findRunning() {
        return evaluation.summaries().stream()
                .filter(check -> check.runningSinceNanos() != CheckSummary.NEVER)
                .limit(1)
                .toList();
    }
}

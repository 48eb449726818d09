package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.cache.EvaluationClock;
import dev.quorumgate.gateway.jobs.cache.HashIndex;
import dev.quorumgate.gateway.jobs.cache.JobCache;
import dev.quorumgate.gateway.jobs.groups.Check;
import dev.quorumgate.gateway.jobs.groups.GroupRuns;
import dev.quorumgate.gateway.jobs.groups.JobGroups;
import dev.quorumgate.gateway.jobs.groups.JobSnapshot;
import dev.quorumgate.metrics.model.GroupingKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All checks of a job. Each has a {@link CheckSummary}, which a large job takes from the cache. Only the checks that
 * a caller {@linkplain #open opens} are evaluated in full. Not thread-safe.
 */
final class JobChecks {
    /** The number of checks up to which evaluating all is cheaper than caching their summaries. */
    static final int UNCACHED_MAX = 40;

    /** The summaries of a job's first checks, by check number. Further checks did not fit in the cache. */
    record Table(HashIndex keyHashes, List<CheckSummary> summaries, long heapBytes) implements JobCache.Result {
        static final Table EMPTY = new Table(new HashIndex(0), List.of(), 0);

        private @Nullable CheckSummary find(long keyHash) {
            int number = keyHashes.numberOf(keyHash);
            return number >= 0 && number < summaries.size() ? summaries.get(number) : null;
        }
    }

    private final JobSnapshot job;
    private final JobGroups groups;
    private final List<Check> placeholders;
    private final EvaluationClock clock;
    private final Map<CheckSummary, CheckRuns> opened = new HashMap<>(2);
    private final IdentityHashMap<CheckRuns, CheckSummary> summariesOfOpened = new IdentityHashMap<>(2);

    JobChecks(JobSnapshot job, JobGroups groups, List<Check> placeholders, EvaluationClock clock) {
        this.job = job.withSeveralChecks(groups.checkCount() + placeholders.size() > 1);
        this.groups = groups;
        this.placeholders = placeholders;
        this.clock = clock;
    }

    /** Returns the summaries of all checks, and evaluates only those for which the cache has no valid one. */
    List<CheckSummary> summarize(JobCache cache, JobCache.Key<Table> key) {
        if (groups.checkCount() <= UNCACHED_MAX) {
            return summarizeUncached(Set.of());
        }
        Table previous = cache.find(key).orElse(Table.EMPTY);
        long jobFingerprint = job.fingerprintForChecks();
        // One job must leave space for the statuses of all jobs.
        long available = cache.availableBytes(key);
        long bytesMax = Math.min(available, Math.max(previous.heapBytes(), available / 8 * 7));
        long indexBytes =
                (long) HashIndex.BYTES_PER_HASH_MAX * groups.checkKeyHashes().capacity();
        CheckSummaries summaries = new CheckSummaries(groups.checkKeyHashes(), bytesMax - indexBytes);
        for (int number = 0; number < groups.checkCount(); number++) {
            long fingerprint = groups.fingerprintOf(number) + jobFingerprint;
            CheckSummary summary = previous.find(groups.checkKeyHashes().hashAt(number));
            if (summary == null
                    || summary.fingerprint() != fingerprint
                    || !clock.tryReuse(summary.validFromNanos(), summary.validUntilNanos())) {
                summary = summarizeForCache(number, fingerprint);
                clock.tryReuse(summary.validFromNanos(), summary.validUntilNanos());
            }
            summaries.add(summary);
        }
        cache.put(key, new Table(groups.checkKeyHashes(), summaries.objects(), indexBytes + summaries.objectBytes()));
        placeholders.forEach(check -> summaries.add(openAndSummarize(check)));
        return summaries;
    }

    /** Opens and summarizes all checks. See {@link JobGroups#toCheck} for the parameter. */
    List<CheckSummary> summarizeUncached(Set<GroupRuns.Presence> unsampled) {
        List<CheckSummary> summaries = new ArrayList<>();
        for (int number = 0; number < groups.checkCount(); number++) {
            summaries.add(openAndSummarize(groups.toCheck(number, job, unsampled)));
        }
        placeholders.forEach(check -> summaries.add(openAndSummarize(check)));
        return summaries;
    }

    /** A summary that depends on the job's history, which changes with every run, is not reused. */
    private CheckSummary summarizeForCache(int number, long fingerprint) {
        AtomicBoolean usesHistory = new AtomicBoolean();
        CheckRuns check = new CheckRuns(
                groups.toCheck(number, job, Set.of()), job.watchHistory(() -> usesHistory.set(true)), clock.fork());
        return CheckSummary.of(check, () -> usesHistory.get() ? 0 : fingerprint);
    }

    private CheckSummary openAndSummarize(Check check) {
        CheckRuns runs = new CheckRuns(check, job, clock);
        CheckSummary summary = CheckSummary.of(runs, () -> 0);
        opened.put(summary, runs);
        summariesOfOpened.put(runs, summary);
        return summary;
    }

    CheckRuns open(CheckSummary summary) {
        return opened.computeIfAbsent(summary, any -> {
            CheckRuns runs = new CheckRuns(groups.toCheck(numberOf(summary), job, Set.of()), job, clock);
            summariesOfOpened.put(runs, summary);
            return runs;
        });
    }

    /** Returns the summary of a check that {@link #open} has returned. */
    CheckSummary summaryOf(CheckRuns check) {
        return Objects.requireNonNull(summariesOfOpened.get(check));
    }

    GroupingKey keyOf(CheckSummary summary) {
        return (summary.isPlaceholder() ? open(summary).check().key() : groups.keyOf(numberOf(summary))).labels();
    }

    List<GroupingKey> groupKeysOf(CheckSummary summary) {
        return summary.isPlaceholder()
                ? List.of(open(summary).check().latestGroup().key())
                : groups.groupKeysOf(numberOf(summary));
    }

    private int numberOf(CheckSummary summary) {
        return groups.checkKeyHashes().numberOf(summary.keyHash());
    }

    /** Evaluates the checks of the matching groups, without a summary of any check. */
    Stream<CheckRuns> evaluateChecksOf(Predicate<GroupRuns> filter, Set<GroupRuns.Presence> unsampled) {
        return groups.findChecks(filter)
                .distinct()
                .mapToObj(number -> new CheckRuns(groups.toCheck(number, job, unsampled), job, clock));
    }

    int placeholderCount() {
        return placeholders.size();
    }

    JobSnapshot job() {
        return job;
    }

    EvaluationClock clock() {
        return clock;
    }
}

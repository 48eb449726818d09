package dev.quorumgate.gateway.jobs;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs on the leader, and proposes removing the tombstones of expired and deleted groups that no longer affect any job
 * state. Otherwise the pods of a frequent job would evict the hosts of a nightly job. The state machine knows nothing
 * about check keys, so their definition can change in any release.
 */
public record RunPruner(
        Supplier<StateView> latest, Function<Command, CompletableFuture<Outcome>> append, BooleanSupplier leads) {
    public static final long PAUSE_MILLIS = 60_000;

    /** The minimum number of removable tombstones that justifies a Raft log entry. */
    private static final int FORGOTTEN_MIN = 20;

    /**
     * The number of job intervals for which a check's tombstones are kept. A new host has run again by then, even over
     * a weekend.
     */
    private static final int INTERVALS_KEPT = 4;

    private static final Logger logger = LoggerFactory.getLogger(RunPruner.class);

    /**
     * Prunes unneeded tombstones, blocking until the command completes. Call it every {@link #PAUSE_MILLIS}
     * milliseconds.
     */
    public void run(Instant now) {
        StateView view = latest.get();
        if (view.format() < LogFormat.CHECKS || !leads.getAsBoolean()) {
            return;
        }
        Set<GroupingKey> needless = new TreeSet<>();
        view.history().gone().byKey().forEachEntry((key, group) -> needless.add(key));
        JobReader reader = new JobReader(view, Permissions.ALL, now);
        for (String job : needless.stream().map(GroupingKey::job).distinct().toList()) {
            forEachNeeded(
                    new JobEvaluation(reader.read(job, RelevantGroupSelector.LATEST_MAX, /* withAllGone= */ true), now),
                    needless::remove);
        }
        try {
            if (needless.size() >= FORGOTTEN_MIN) {
                append.apply(new Command.DeleteGroups(
                                List.copyOf(needless),
                                Command.Purpose.FORGET,
                                OptionalLong.of(view.position().sequence()),
                                false))
                        .join();
            }
        } catch (CompletionException e) {
            logger.debug("the run history of deleted groups cannot be pruned while the cluster accepts no writes", e);
        }
    }

    private static void forEachNeeded(JobEvaluation verdict, Consumer<GroupingKey> action) {
        List<CheckRuns> latestFirst = new ArrayList<>(verdict.checks());
        latestFirst.sort(
                Comparator.comparingLong(check -> -check.check().latest().latestNanos()));
        Set<JobPolicy.Plan> statedPlans = new HashSet<>();
        Map<List<?>, Integer> seen = new HashMap<>();
        for (CheckRuns check : latestFirst) {
            long age = ChronoUnit.NANOS.between(Instant.EPOCH, verdict.now())
                    - check.check().latest().latestNanos();
            boolean isLasting = check.check().exists()
                    && !check.isOneOff()
                    && (age < JobReader.UNEXPECTED_NANOS
                            || check.policy().schedule().isPresent()
                            || check.check().stated().isPresent());
            boolean isLastToState = !Check.stating(check.check().groups()).isEmpty()
                    && statedPlans.add(check.policy().plan());
            if (seen.merge(List.of(check.family(), check.isOneOff()), 1, Integer::sum) <= RunTimeline.LENGTH
                    || isLastToState
                    || isLasting
                    || age / (2 * INTERVALS_KEPT) < check.gapNanos()
                    || verdict.failureOf(check).isPresent()
                    || verdict.expectationOf(check).filter(ExpectedRun::isOwn).isPresent()) {
                forEachNeeded(check, action);
            }
        }
    }

    /**
     * Visits the groups that a check still needs: the latest groups, the latest success and failure of each result
     * source, and groups with settings that later groups lack.
     */
    private static void forEachNeeded(CheckRuns check, Consumer<GroupingKey> action) {
        List<GroupRuns> groups = check.check().groups();
        groups.stream()
                .skip(Math.max(0, groups.size() - RunTimeline.LENGTH))
                .map(GroupRuns::key)
                .forEach(action);
        Map<List<?>, GroupingKey> lastResults = new HashMap<>();
        check.reports()
                .forEach(report ->
                        lastResults.put(List.of(report.source(), report.isFailure(), report.counts()), report.key()));
        lastResults.values().forEach(action);
        // When pods die one after another, the oldest unfinished start reveals the failure.
        check.runningSince()
                .ifPresent(since -> groups.stream()
                        .filter(each -> !each.pings().open().isEmpty()
                                && !Instant.ofEpochSecond(0, each.latestNanos()).isBefore(since))
                        .map(GroupRuns::key)
                        .forEach(action));
        JobSettings later = JobSettings.NONE;
        List<GroupRuns> stating = Check.stating(groups);
        for (int i = stating.size() - 1; i >= 0; i--) {
            JobSettings both = stating.get(i).group().runs().settings().followedBy(later);
            if (!both.equals(later)) {
                action.accept(stating.get(i).key());
            }
            later = both;
        }
    }
}

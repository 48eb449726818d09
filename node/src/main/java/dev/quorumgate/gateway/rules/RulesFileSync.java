package dev.quorumgate.gateway.rules;

import com.google.common.base.Throwables;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.gateway.audit.Actor;
import dev.quorumgate.gateway.audit.AuditLog;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the cluster use the rules file that a majority of its voters have. Files reach the members at different times,
 * so neither a starting node nor the leader may simply apply its own: old rules that return for one second can
 * overwrite totals or expire groups. A majority moves from the old text to the new only once, and needs no stored
 * state.
 *
 * <p>One thread calls {@link #run}, and any thread may call the other methods.
 */
public final class RulesFileSync {
    public static final long PERIOD_MILLIS = 500;

    /** How long a file may differ from the cluster's rules. Kubernetes takes up to 90 s to update a ConfigMap. */
    static final Duration DIFFERENCE_MAX = Duration.ofMinutes(2);

    /** The same for a node that serves no clients meanwhile. */
    static final Duration WAITING_DIFFERENCE_MAX = Duration.ofSeconds(10);

    /** How long a follower leaves a change to the leader, so that the audit log has it only once. */
    static final Duration FOLLOWER_DELAY = Duration.ofSeconds(3);

    /** How often rejected rules are tried again, because totals or heaps may have changed. A try reads all groups. */
    static final Duration REJECTION_RETRY_DELAY = Duration.ofSeconds(30);

    private static final Logger logger = LoggerFactory.getLogger(RulesFileSync.class);

    private final RulesFile file;
    private final NodeId self;
    private final LongSupplier nanoTime;

    /** Why the file differs from the stored rules, or null if it does not. */
    private volatile @Nullable Difference difference;

    /** Whether the node serves no clients until the stored rules equal the file of a majority. */
    private volatile boolean isWaiting;

    private OptionalLong agreedAtNanos = OptionalLong.empty();

    /** The cluster's last rejection of the file, or null if the file or the stored rules have changed since. */
    private volatile @Nullable Rejection rejection;

    private record Difference(long sinceNanos, String reason, boolean doFilesGovern) {}

    private record Rejection(String hash, long version, long atNanos, List<RulesError> errors) {}

    /**
     * Access to the cluster.
     *
     * @param reports collects new status reports. Cached ones could revert an update
     */
    public record Cluster(StateReader reader, Supplier<CompletableFuture<ClusterView>> reports, Applier applier) {}

    /**
     * Applies a rules document like {@code rules apply --if-version}, but also if it locks clients out. Returns its
     * warnings.
     */
    public interface Applier {
        List<String> apply(Rules rules, long version, Actor actor) throws Exception;
    }

    public RulesFileSync(RulesFile file, NodeId self, LongSupplier nanoTime) {
        this.file = file;
        this.self = self;
        this.nanoTime = nanoTime;
    }

    /** Applies this node's file if it differs from the stored rules, and a majority has it. */
    public void run(Cluster cluster) {
        RulesFile.Content content = file.content().orElse(null);
        if (content == null || (!isWaiting && isStored(content, cluster.reader.latestView()))) {
            difference = null;
            rejection = null;
            agreedAtNanos = OptionalLong.empty();
            return;
        }
        try {
            // The version must be read before the reports, so that any later change makes this one fail.
            StateView view = cluster.reader.readLinearizable().get();
            ClusterView members = cluster.reports.get().get();
            if (members.agreesOnRulesFile(RulesFile.hash(view.rules().document().text()))) {
                isWaiting = false;
            }
            if (!members.agreesOnRulesFile(content.hash())) {
                agreedAtNanos = OptionalLong.empty();
                rejection = null;
                recordDifference(
                        "no majority of the voters has it: " + describeFiles(members, content),
                        isWaiting || members.governingRulesFile().isPresent());
            } else if (!isStored(content, view)
                    && view.backlog().rules().isEmpty()
                    && !isStillRejected(content, view)
                    && isMyTurn(members)) {
                apply(cluster, content, view.rules().version());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            recordDifference(
                    "applying it has failed\n  " + Throwables.getRootCause(e).getMessage(), true);
        }
    }

    private void apply(Cluster cluster, RulesFile.Content content, long version) throws Exception {
        Actor actor = new Actor("(rules file)", file.path().toString());
        try {
            cluster.applier
                    .apply(content.rules(), version, actor)
                    .forEach(warning ->
                            AuditLog.write(actor, new AuditLog.Action("rules", warning), AuditLog.WARNING, 0));
        } catch (OmissionException | RulesTooLargeException e) {
            if (rejection == null) {
                difference = null; // so that the reason is logged
            }
            recordDifference("applying it has failed: " + e.getMessage(), true);
            rejection = new Rejection(
                    content.hash(),
                    version,
                    nanoTime.getAsLong(),
                    e instanceof OmissionException omitted ? omitted.toErrors() : List.of());
        }
    }

    private boolean isStillRejected(RulesFile.Content content, StateView view) {
        Rejection last = rejection;
        if (last == null
                || !last.hash.equals(content.hash())
                || last.version != view.rules().version()) {
            rejection = null;
            return false;
        }
        return nanoTime.getAsLong() - last.atNanos < REJECTION_RETRY_DELAY.toNanos();
    }

    public void startWaiting() {
        isWaiting = true;
    }

    /**
     * Returns why a new node must not serve clients yet, or empty once the rules of the files apply. Anonymous clients
     * see the text, so it has only the first line of a reason, which never quotes the rules.
     */
    public Optional<String> findWaitReason() {
        Difference current = difference;
        return !isWaiting
                ? Optional.empty()
                : Optional.of("waiting for the rules in '" + file.path() + "' to apply"
                        + file.problem()
                                .map(any -> "it is invalid")
                                .or(() -> Optional.ofNullable(current).map(Difference::reason))
                                .map(reason -> ", because "
                                        + reason.lines().findFirst().orElse("") + "; see 'quorumgate alarm list'")
                                .orElse(""));
    }

    /**
     * Returns the cause for {@code BAD_CONFIG}. While only a minority has the flag, a difference is none, because the
     * alarm would stop the rolling restart that adds the flag.
     */
    public Optional<String> findProblem() {
        Duration allowed = isWaiting ? WAITING_DIFFERENCE_MAX : DIFFERENCE_MAX;
        return file.problem()
                .map(problem -> "the cluster keeps its rules: "
                        + problem.lines().findFirst().orElse(""))
                .or(() -> Optional.ofNullable(difference)
                        .filter(each -> rejection != null
                                || (each.doFilesGovern && nanoTime.getAsLong() - each.sinceNanos > allowed.toNanos()))
                        .map(this::describe))
                .or(() -> file.detachedFile()
                        .map(path -> "--rules.file: '" + path + "' is mounted as a single file, and its source has been"
                                + " replaced. Mount its directory, without subPath" + Alarm.RESTART_REMEDY));
    }

    /** Returns why this node's file is invalid, or was rejected. */
    public List<RulesError> findErrors() {
        Rejection last = rejection;
        return last == null ? file.errors() : last.errors;
    }

    private static boolean isStored(RulesFile.Content content, StateView view) {
        return content.text().equals(view.rules().document().text());
    }

    private boolean isMyTurn(ClusterView members) {
        long now = nanoTime.getAsLong();
        agreedAtNanos = OptionalLong.of(agreedAtNanos.orElse(now));
        // If the leader lacks the file, the followers take turns.
        long position = members.configuration().voters().stream()
                .takeWhile(voter -> !voter.id().equals(self))
                .count();
        return members.leaderReport()
                        .filter(leader -> leader.self().id().equals(self))
                        .isPresent()
                || now - agreedAtNanos.getAsLong()
                        >= FOLLOWER_DELAY.plusMillis(position * PERIOD_MILLIS).toNanos();
    }

    private void recordDifference(String reason, boolean doFilesGovern) {
        Difference previous = difference;
        boolean continues = previous != null && previous.doFilesGovern == doFilesGovern;
        Difference next = new Difference(
                previous != null && continues ? previous.sinceNanos : nanoTime.getAsLong(), reason, doFilesGovern);
        difference = next;
        if (!continues) {
            logger.info(describe(next));
        }
    }

    private String describe(Difference current) {
        return "--rules.file: '" + file.path() + "' is not in effect, because " + current.reason.replace("\n  ", " | ");
    }

    private static String describeFiles(ClusterView members, RulesFile.Content own) {
        return members.configuration().voters().stream()
                .map(voter -> voter.name() + " "
                        + members.reportOf(voter.id())
                                .map(report -> describeFile(report, own))
                                .orElse("does not respond"))
                .collect(Collectors.joining(", "));
    }

    private static String describeFile(NodeReport report, RulesFile.Content own) {
        String hash = report.message().getRulesFileHash();
        if (hash.isEmpty()) {
            return report.message().getRulesFile().isEmpty() ? "lacks the flag" : "has no valid file";
        }
        return hash.equals(own.hash()) ? "has this file" : "has another file";
    }
}

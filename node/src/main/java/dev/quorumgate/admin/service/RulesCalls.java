package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.DiagnoseCalls.MemberAuthConfigs;
import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.MemberPoll;
import dev.quorumgate.admin.service.base.OperatorIdentity;
import dev.quorumgate.cluster.alarms.RulesSizeEstimator;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.UnsafeOperationException;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.jobs.GroupingHints;
import dev.quorumgate.gateway.jobs.JobEvaluators;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.rules.AccessUserCheck;
import dev.quorumgate.gateway.rules.IneffectiveSettings;
import dev.quorumgate.gateway.rules.InvalidRulesException;
import dev.quorumgate.gateway.rules.Omission;
import dev.quorumgate.gateway.rules.OmissionException;
import dev.quorumgate.gateway.rules.RuleWarnings;
import dev.quorumgate.gateway.rules.RulesParser;
import dev.quorumgate.gateway.rules.RulesPreview;
import dev.quorumgate.gateway.rules.RulesTooLargeException;
import dev.quorumgate.gateway.rules.Takeover;
import dev.quorumgate.gateway.rules.UnmonitoredJobs;
import dev.quorumgate.gateway.schedule.CronSchedule;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.proto.admin.ApplyRulesReply;
import dev.quorumgate.proto.admin.ApplyRulesRequest;
import dev.quorumgate.proto.admin.GetRulesReply;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.ScheduleSpec;
import dev.quorumgate.state.rules.SourceLines;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.view.ActiveRules;
import dev.quorumgate.state.view.StateView;
import io.grpc.Status;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Handles the RPCs that read and replace the cluster's rules.
 *
 * <p>{@code ApplyRules} rejects a lockout only if the request sets {@code refuse_lockout}, which a client omits once
 * the operator has confirmed. It rejects an {@link Omission} unless the request confirms it, which a rules file cannot.
 * A {@link Takeover} is only a warning, because the new rules state it explicitly.
 */
final class RulesCalls {
    /** Short, so that a dead member does not delay reading the rules. A change polls again. */
    private static final Duration ADVISORY_POLL_TIMEOUT = Duration.ofMillis(300);

    private static final String NEEDS_UPGRADE =
            "scopes and the permission read need version 0.8.0 or later on all members";

    private static final int PREVIEW_GROUPS_MAX = 1000;
    private static final int KEY_LENGTH_MAX = 250;
    private static final int PREVIEW_RUNS = 3;
    private static final DateTimeFormatter LOCAL_TIME =
            DateTimeFormatter.ofPattern("EEE uuuu-MM-dd HH:mm xxx", Locale.ENGLISH);

    private final ClusterAdmin admin;
    private final StateReader reader;
    private final JobEvaluators evaluators;
    private final CommandAppender appender;
    private final DiagnoseCalls diagnostics;

    RulesCalls(
            ClusterAdmin admin,
            StateReader reader,
            JobEvaluators evaluators,
            CommandAppender appender,
            DiagnoseCalls diagnostics) {
        this.admin = admin;
        this.reader = reader;
        this.evaluators = evaluators;
        this.appender = appender;
        this.diagnostics = diagnostics;
    }

    GetRulesReply get(CallDeadline deadline) throws Exception {
        ActiveRules rules = deadline.await(reader.readLinearizable()).rules();
        return GetRulesReply.newBuilder()
                .setText(rules.document().text())
                .setVersion(rules.version())
                .setFile(findGoverningFile(deadline, ADVISORY_POLL_TIMEOUT).orElse(""))
                .build();
    }

    ApplyRulesReply apply(ApplyRulesRequest request, OptionalLong expectedVersion, CallDeadline deadline)
            throws Exception {
        Optional<String> file =
                request.getDryRun() ? Optional.empty() : findGoverningFile(deadline, MemberPoll.TIMEOUT);
        if (file.isPresent()) {
            throw new UnsafeOperationException(
                    "nothing was changed, because the rules come from --rules.file",
                    Optional.empty(),
                    "edit " + file.get() + " on every member; 'rules diff' previews a change",
                    false);
        }
        try {
            Client client = OperatorIdentity.currentClient();
            Rules rules = parse(request.getText());
            return addNextRuns(rules, apply(rules, request, expectedVersion, client, deadline))
                    .build();
        } catch (RulesTooLargeException e) {
            throw new UnsafeOperationException(
                    "nothing was changed, because " + e.getMessage(),
                    Optional.empty(),
                    RulesTooLargeException.REMEDY,
                    false);
        } catch (InvalidRulesException e) {
            return ApplyRulesReply.newBuilder()
                    .addAllMistakes(String.valueOf(e.getMessage()).lines().toList())
                    .build();
        } catch (OmissionException e) {
            throw new UnsafeOperationException(
                    "nothing was changed, because " + e.getMessage(),
                    Optional.empty(),
                    "correct the file, or confirm these effects with --yes",
                    false);
        }
    }

    /** A member of 0.7.0 would stop at the permission {@code read}, and forget the scopes. */
    private static boolean needsUpgrade(Rules rules, StateView view) {
        return view.logFormat() < LogFormat.FAIR_SHARES
                && (!rules.lines().scopes().isEmpty()
                        || rules.access().stream()
                                .anyMatch(grant -> grant.permissions().contains(Permission.READ)));
    }

    /** The stored text is accepted even if it exceeds the budget, because it changes nothing. */
    private Rules parse(String text) throws InvalidRulesException {
        try {
            return RulesParser.parse(text, admin.rulesBudget());
        } catch (RulesTooLargeException e) {
            return Optional.of(reader.latestView().rules().document())
                    .filter(stored -> stored.text().equals(text))
                    .orElseThrow(() -> e);
        }
    }

    private Optional<String> findGoverningFile(CallDeadline deadline, Duration timeout) {
        return MemberPoll.collectReports(
                        admin,
                        0,
                        deadline.remainingAtMost(timeout.multipliedBy(2)).dividedBy(2))
                .governingRulesFile();
    }

    /** Applies the content of {@code --rules.file}, and returns the warnings. */
    List<String> applyFile(Rules rules, long version, Client client, CallDeadline deadline) throws Exception {
        RulesTooLargeException.throwIfExceeded(RulesSizeEstimator.estimateBytes(rules), admin.rulesBudget());
        return apply(rules, ApplyRulesRequest.getDefaultInstance(), OptionalLong.of(version), client, deadline)
                .getWarningsList();
    }

    private ApplyRulesReply.Builder apply(
            Rules rules, ApplyRulesRequest request, OptionalLong expectedVersion, Client client, CallDeadline deadline)
            throws Exception {
        ApplyRulesReply.Builder reply = ApplyRulesReply.newBuilder();
        StateView view = deadline.await(reader.readLinearizable());
        if (new Command.SetRules(rules, expectedVersion)
                .isOutdatedBy(view.rules().document(), view.rules().version())) {
            throw versionConflictError(expectedVersion.orElseThrow());
        }
        if (needsUpgrade(rules, view)) {
            if (!request.getDryRun()) {
                throw new UnsafeOperationException(
                        "nothing was changed, because " + NEEDS_UPGRADE,
                        Optional.empty(),
                        "'quorumgate status' shows their versions",
                        false);
            }
            reply.addWarnings(NEEDS_UPGRADE);
        }
        Set<Rule> oldRules = new HashSet<>(view.rules().document().list());
        RulesPreview preview = RulesPreview.of(view, rules, Instant.now());
        addPreview(preview, oldRules, rules.lines(), reply);
        List<String> takeovers = RuleWarnings.abbreviate(preview.takeovers().entrySet().stream()
                .map(each -> each.getKey().describe(each.getValue()))
                .toList());
        reply.addAllWarnings(takeovers)
                .addAllTakeovers(preview.takeovers().keySet().stream()
                        .map(Takeover::file)
                        .distinct()
                        .toList());
        List<Omission> omissions = Omission.findAll(view, rules);
        omissions.forEach(omission -> reply.addOmissions(omission.subject())
                .addWarnings(request.getConfirmOmissions() ? omission.describeEffect() : omission.describe()));
        addWarningsAndLockout(view.rules().document(), rules, deadline, reply);
        if (view.rules().document().admitsAnonymousClients()) {
            RuleWarnings.findLockedOutJobs(
                            view, rules, admin.collectOutdatedLogins().join().outdatedLogins())
                    .ifPresent(reply::addWarnings);
        }
        // The review of a change is about that change. The unchanged document gets the warnings of all rules.
        boolean isSameText = rules.text().equals(view.rules().document().text());
        IntPredicate isReviewed =
                i -> isSameText || !oldRules.contains(rules.list().get(i));
        reply.addAllWarnings(
                        RuleWarnings.abbreviate(IneffectiveSettings.findWarnings(rules, isReviewed, Optional.of(view))))
                .addAllWarnings(UnmonitoredJobs.findWarnings(rules, view))
                .addAllWarnings(GroupingHints.findWarnings(evaluators.forPreview(view, rules, Instant.now())));
        boolean isRejected = request.getRefuseLockout() && reply.getNeedsConfirmation();
        // The response to a lockout also lists the omissions, so that the operator sees all that --yes confirms.
        if (!request.getDryRun() && !request.getConfirmOmissions() && !isRejected && !omissions.isEmpty()) {
            throw new OmissionException(omissions);
        }
        boolean isChange =
                !rules.equals(view.rules().document()) || view.backlog().rules().isPresent();
        if (!request.getDryRun() && !isRejected && isChange) {
            if (deadline.isExpired()) {
                // DEADLINE_EXCEEDED would mean that the effect is unknown.
                throw Status.ABORTED
                        .withDescription("checking the rules took too long, and nothing was changed; raise --timeout")
                        .asRuntimeException();
            }
            // The checks hold only for the rules that they have seen.
            long version = expectedVersion.orElse(view.rules().version());
            Command.SetRules change = new Command.SetRules(rules, OptionalLong.of(version));
            if (deadline.await(appender.append(client, change)) instanceof Outcome.RulesOutdated) {
                if (expectedVersion.isPresent()) {
                    throw versionConflictError(version);
                }
                return apply(rules, request, expectedVersion, client, deadline);
            }
        }
        return reply.setPreviousText(view.rules().document().text());
    }

    private static UnsafeOperationException versionConflictError(long version) {
        return new UnsafeOperationException(
                "nothing was changed, because the rules of the cluster are not at version " + version,
                Optional.empty(),
                "get the rules and their version again with 'rules get -o json', and repeat your edit",
                false);
    }

    private void addWarningsAndLockout(
            Rules oldRules, Rules newRules, CallDeadline deadline, ApplyRulesReply.Builder reply) {
        AccessUserCheck users = AccessUserCheck.of(newRules);
        MemberAuthConfigs authConfigs =
                users.namedUsers().isEmpty() ? MemberAuthConfigs.EMPTY : diagnostics.fetchAuthConfigs(deadline);
        reply.addAllWarnings(RuleWarnings.abbreviate(RuleWarnings.find(oldRules, newRules, authConfigs.byMember())))
                .setNeedsConfirmation(users.introducesLockout(AccessUserCheck.of(oldRules), authConfigs.byMember()));
        authConfigs
                .unknownMembers()
                .forEach(member -> reply.addWarnings("the users of " + member
                        + " were not checked, because it does not respond; run 'doctor' later"));
    }

    private static void addPreview(
            RulesPreview preview, Set<Rule> oldRules, SourceLines lines, ApplyRulesReply.Builder reply) {
        for (int i = 0; i < preview.rules().size(); i++) {
            RulesPreview.RuleUsage match = preview.rules().get(i);
            ApplyRulesReply.Match.Builder rule = reply.addRulesBuilder()
                    .setUnchanged(oldRules.contains(match.rule()))
                    .setSource(lines.locateRule(i))
                    .setSelector(match.rule().selector().toString())
                    .setGroups(match.groups())
                    .setSeries(match.series());

            StoreLimits limits = match.rule().limits();
            if (limits.groups() != StoreLimits.NONE) {
                rule.setMaxGroups(limits.groups());
            }
            if (limits.series() != StoreLimits.NONE) {
                rule.setMaxSeries(limits.series());
            }
        }
        preview.affected()
                .forEach((effect, keys) -> reply.addEffectsBuilder()
                        .setKind(effect.name().toLowerCase(Locale.ROOT))
                        .setGroups(keys.size())
                        .addAllFirstGroups(keys.stream()
                                .limit(PREVIEW_GROUPS_MAX)
                                .map(key -> Utf16.truncate(key.toString(), KEY_LENGTH_MAX))
                                .toList()));
    }

    private static ApplyRulesReply.Builder addNextRuns(Rules rules, ApplyRulesReply.Builder reply) {
        Map<ScheduleSpec, List<String>> runsBySchedule = new HashMap<>();
        for (int i = 0; i < rules.list().size(); i++) {
            reply.getRulesBuilder(i)
                    .addAllNextRuns(rules.list()
                            .get(i)
                            .schedule()
                            .map(spec -> runsBySchedule.computeIfAbsent(spec, RulesCalls::listNextRuns))
                            .orElse(List.of()));
        }
        return reply;
    }

    private static List<String> listNextRuns(ScheduleSpec spec) {
        if (!(Schedule.of(spec).orElse(null) instanceof CronSchedule cron)) {
            return List.of();
        }
        return Stream.iterate(
                        cron.nextOccurrence(Instant.now().getEpochSecond()), due -> cron.nextOccurrence(due.expected()))
                .limit(PREVIEW_RUNS)
                .map(due -> LOCAL_TIME.format(due.expectedAt().atZone(cron.zone())))
                .toList();
    }
}

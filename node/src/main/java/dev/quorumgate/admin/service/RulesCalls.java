package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.DiagnoseCalls.MemberLogins;
import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.OperatorIdentity;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.RefusedException;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.rules.AccessUserCheck;
import dev.quorumgate.gateway.rules.IneffectiveSettings;
import dev.quorumgate.gateway.rules.InvalidRulesException;
import dev.quorumgate.gateway.rules.RuleWarnings;
import dev.quorumgate.gateway.rules.RulesParser;
import dev.quorumgate.gateway.rules.RulesPreview;
import dev.quorumgate.gateway.rules.SharedScheduleCheck;
import dev.quorumgate.gateway.rules.UnmonitoredJobs;
import dev.quorumgate.gateway.schedule.CronSchedule;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.proto.admin.ApplyRulesReply;
import dev.quorumgate.proto.admin.ApplyRulesRequest;
import dev.quorumgate.proto.admin.GetRulesReply;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.view.ActiveRules;
import dev.quorumgate.state.view.StateView;
import io.grpc.Status;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Handles the RPCs that read and replace the cluster's rules. */
final class RulesCalls {
    private static final int NAMED_MAX = 1000;
    private static final int KEY_LENGTH_MAX = 250;
    private static final int NEXT_RUNS = 3;
    private static final DateTimeFormatter LOCAL_TIME =
            DateTimeFormatter.ofPattern("EEE uuuu-MM-dd HH:mm xxx", Locale.ENGLISH);

    private final StateReader reader;
    private final CommandAppender appender;
    private final DiagnoseCalls diagnosis;

    RulesCalls(StateReader reader, CommandAppender appender, DiagnoseCalls diagnosis) {
        this.reader = reader;
        this.appender = appender;
        this.diagnosis = diagnosis;
    }

    GetRulesReply get(CallDeadline deadline) throws Exception {
        ActiveRules rules = deadline.await(reader.linearizable()).rules();
        return GetRulesReply.newBuilder()
                .setText(rules.document().text())
                .setVersion(rules.version())
                .build();
    }

    ApplyRulesReply apply(ApplyRulesRequest request, OptionalLong ifVersion, CallDeadline deadline) throws Exception {
        ApplyRulesReply.Builder reply = ApplyRulesReply.newBuilder();
        Rules rules;
        try {
            rules = RulesParser.parse(request.getText());
        } catch (InvalidRulesException e) {
            return reply.addAllMistakes(String.valueOf(e.getMessage()).lines().toList())
                    .build();
        }
        StateView view = deadline.await(reader.linearizable());
        Command.SetRules change = new Command.SetRules(rules, ifVersion);
        if (change.isOutdatedBy(view.rules().document(), view.rules().version())) {
            throw outdated(change);
        }
        describe(RulesPreview.of(view, rules, Instant.now()), reply);
        review(view.rules().document(), rules, deadline, reply);
        reply.addAllWarnings(IneffectiveSettings.of(rules, view))
                .addAllWarnings(UnmonitoredJobs.of(rules, view))
                .addAllWarnings(SharedScheduleCheck.of(rules, view));
        boolean isRefused = request.getRefuseLockout() && reply.getNeedsConfirmation();
        boolean isChange =
                !rules.equals(view.rules().document()) || view.backlog().rules().isPresent();
        if (!request.getDryRun() && !isRefused && isChange) {
            if (deadline.isOver()) {
                // DEADLINE_EXCEEDED would mean that the effect is unknown.
                throw Status.ABORTED
                        .withDescription("checking the rules took too long, and nothing was changed; raise --timeout")
                        .asRuntimeException();
            }
            if (deadline.await(appender.append(OperatorIdentity.client(), change)) instanceof Outcome.Outdated) {
                throw outdated(change);
            }
        }
        return reply.setPreviousText(view.rules().document().text()).build();
    }

    private static RefusedException outdated(Command.SetRules change) {
        return new RefusedException(
                "nothing was changed, because the rules of the cluster are not at version "
                        + change.ifVersion().orElseThrow(),
                Optional.empty(),
                "get the rules and their version again with 'rules get -o json', and repeat your edit",
                false);
    }

    private void review(Rules before, Rules next, CallDeadline deadline, ApplyRulesReply.Builder reply) {
        AccessUserCheck users = AccessUserCheck.of(next);
        MemberLogins logins = users.named().isEmpty() ? MemberLogins.NOT_ASKED : diagnosis.logins(deadline);
        reply.addAllWarnings(RuleWarnings.of(before, next, logins.known()))
                .setNeedsConfirmation(users.locksOutAfter(AccessUserCheck.of(before), logins.known()));
        logins.unknown()
                .forEach(
                        member -> reply.addWarnings(
                                "the users of " + member
                                        + " were not checked, because it does not respond or runs an older version; run 'doctor' later"));
    }

    private static void describe(RulesPreview preview, ApplyRulesReply.Builder reply) {
        for (RulesPreview.Match match : preview.rules()) {
            ApplyRulesReply.Match.Builder rule = reply.addRulesBuilder()
                    .setSelector(match.rule().selector().toString())
                    .setGroups(match.groups())
                    .setSeries(match.series());
            if (match.rule().timing().flatMap(Schedule::of).orElse(null) instanceof CronSchedule cron) {
                Stream.iterate(cron.next(Instant.now().getEpochSecond()), due -> cron.next(due.expected()))
                        .limit(NEXT_RUNS)
                        .forEach(due -> rule.addNextRuns(
                                LOCAL_TIME.format(due.expectedAt().atZone(cron.zone()))));
            }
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
                                .limit(NAMED_MAX)
                                .map(key -> Utf16.cut(key.toString(), KEY_LENGTH_MAX))
                                .toList()));
    }
}

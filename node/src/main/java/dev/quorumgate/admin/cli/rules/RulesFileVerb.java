package dev.quorumgate.admin.cli.rules;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineVerb;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.common.tls.SmallFile;
import dev.quorumgate.proto.admin.ApplyRulesIfRequest;
import dev.quorumgate.proto.admin.ApplyRulesReply;
import dev.quorumgate.proto.admin.ApplyRulesRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that sends a rules file to the cluster, and shows its effects. */
abstract class RulesFileVerb extends OnlineVerb {
    @Parameters(paramLabel = "FILE", description = "The rules in YAML, or - for stdin. See docs/rules.md.")
    private String file = "";

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "20",
            description = "Number of groups to list for each effect, at most 1000. Default: ${DEFAULT-VALUE}.")
    private int limit;

    @Option(
            names = "--if-version",
            paramLabel = "N",
            description =
                    "Reject the file if the rules have changed since this version, which 'rules get -o json' shows.")
    private @Nullable Long ifVersion;

    @Override
    protected final Duration maxWait() {
        return timeout().plus(STEPS);
    }

    final String file() {
        return file;
    }

    /** Returns the text with the same line ends from every editor. */
    final String text() throws IOException {
        if (!file.equals("-") && Files.notExists(Path.of(file))) {
            throw CliException.noSuchFile(file);
        }
        return (file.equals("-") ? SmallFile.text("stdin", System.in) : SmallFile.text(Path.of(file)))
                .replaceAll("\r\n?", "\n");
    }

    final ApplyRulesReply send(Endpoints endpoints, ApplyRulesRequest.Builder request) {
        if (ifVersion != null && ifVersion < 0) {
            throw new CliException(ExitCode.USAGE, "--if-version must be 0 or more");
        }
        ApplyRulesReply reply = ifVersion == null
                ? endpoints.stub().applyRules(request.build())
                : endpoints
                        .stub()
                        .applyRulesIf(ApplyRulesIfRequest.newBuilder()
                                .setChange(request)
                                .setVersion(ifVersion)
                                .build());
        reply.getMistakesList().forEach(mistake -> say(file + ":" + mistake));
        if (reply.getMistakesCount() > 0) {
            throw new CliException(ExitCode.USAGE, "the rules are invalid; nothing was changed");
        }
        reply.getWarningsList().forEach(warning -> say("warning: " + warning));
        if (request.getDryRun() && reply.getNeedsConfirmation()) {
            say("warning: these rules lock clients out, so 'rules apply' needs --yes");
        }
        return reply;
    }

    final Report report(ApplyRulesReply reply, String text, boolean isAccepted) {
        boolean differs = !reply.getPreviousText().equals(text);
        Report report = new Report()
                .fact("differs", Cell.yesOrNo(differs))
                .fact("applied", Cell.yesOrNo(differs && isAccepted))
                .fact("needs_confirmation", Cell.yesOrNo(reply.getNeedsConfirmation()));
        Report.Section rules = report.section("rules")
                .number("rule")
                .column("match")
                .number("groups")
                .number("max_groups")
                .number("series")
                .number("max_series");
        for (int i = 0; i < reply.getRulesCount(); i++) {
            ApplyRulesReply.Match rule = reply.getRules(i);
            rules.row(
                    Cell.of(i + 1),
                    Cell.of(rule.getSelector()),
                    Cell.of(rule.getGroups()),
                    Cell.count(rule.hasMaxGroups() ? rule.getMaxGroups() : -1),
                    Cell.of(rule.getSeries()),
                    Cell.count(rule.hasMaxSeries() ? rule.getMaxSeries() : -1));
        }
        Report.Section schedules = report.section("schedules").number("rule").column("next_run");
        for (int i = 0; i < reply.getRulesCount(); i++) {
            for (String time : reply.getRules(i).getNextRunsList()) {
                schedules.row(Cell.of(i + 1), Cell.of(time));
            }
        }
        Report.Section effects =
                report.section("effects").column("effect").number("groups").column("meaning");
        Report.Section groups = report.section("groups").column("effect").column("group");
        for (ApplyRulesReply.Effect effect : reply.getEffectsList()) {
            if (effect.getGroups() > 0) {
                effects.row(Cell.of(effect.getKind()), Cell.of(effect.getGroups()), Cell.of(meaning(effect.getKind())));
            }
            effect.getFirstGroupsList().stream()
                    .limit(Math.max(0, limit))
                    .forEach(group -> groups.row(Cell.of(effect.getKind()), Cell.of(group)));
        }
        return report;
    }

    private static String meaning(String effect) {
        return switch (effect) {
            case "expires" -> "the metrics are removed immediately; the trash keeps as many as fit";
            case "loses_push_time" -> "push_time_seconds is removed immediately, which ends alerts on it";
            case "denied" -> "no user may push to the group";
            case "at_limit" -> "the group stays, but its rule rejects more groups or series";
            case "starts_adding" -> "pushes are added to the stored values";
            case "stops_adding" -> "the next push replaces the totals";
            case "loses_series" -> "some series expire immediately";
            default -> "";
        };
    }
}

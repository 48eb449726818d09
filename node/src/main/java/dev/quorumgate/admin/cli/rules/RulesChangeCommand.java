package dev.quorumgate.admin.cli.rules;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.base.ClusterCommand;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.Prompt;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.OutputFormat;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.gateway.rules.RulesText;
import dev.quorumgate.proto.admin.ApplyRulesIfRequest;
import dev.quorumgate.proto.admin.ApplyRulesReply;
import dev.quorumgate.proto.admin.ApplyRulesRequest;
import dev.quorumgate.proto.admin.GetRulesReply;
import dev.quorumgate.proto.admin.GetRulesRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import picocli.CommandLine.Option;

/** Base class for the commands that send a rules document to the cluster and show its effects. */
abstract class RulesChangeCommand extends ClusterCommand {

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "20",
            description = "Number of groups to list for each effect, at most 1000. Default: ${DEFAULT-VALUE}.")
    private int limit;

    @Override
    protected final Duration maxWait() {
        return timeout().plus(BULK_TIMEOUT);
    }

    final GetRulesReply fetchRules() throws Exception {
        return withEndpoints(endpoints -> endpoints.stub().getRules(GetRulesRequest.getDefaultInstance()));
    }

    /**
     * Sends a rules document to the cluster. If the document is invalid, prints the errors and throws with
     * {@link ExitCode#USAGE}.
     *
     * @param file the document's name in error messages
     * @param version the version that the cluster's current rules must have, or empty to accept any version
     */
    final ApplyRulesReply sendRules(String file, ApplyRulesRequest.Builder request, OptionalLong version)
            throws Exception {
        ApplyRulesReply reply = withEndpoints(endpoints -> version.isEmpty()
                ? endpoints.stub().applyRules(request.build())
                : endpoints
                        .stub()
                        .applyRulesIf(ApplyRulesIfRequest.newBuilder()
                                .setChange(request)
                                .setVersion(version.getAsLong())
                                .build()));
        reply.getMistakesList().forEach(error -> printMessage(RulesText.locateError(file, error)));
        if (reply.getMistakesCount() > 0) {
            throw new CliException(ExitCode.USAGE, "the rules are invalid; nothing was changed");
        }
        return reply;
    }

    final void printWarnings(ApplyRulesReply reply) {
        reply.getWarningsList().forEach(warning -> printMessage("warning: " + warning));
    }

    /**
     * Returns the effects to ask a user about, as phrases that complete the sentence "These rules …". Scripts need not
     * confirm the effects that the rules state explicitly.
     */
    static List<String> describeRisks(ApplyRulesReply preview) {
        List<String> risks = new ArrayList<>();
        if (preview.getNeedsConfirmation()) {
            risks.add("lock clients out");
        }
        if (preview.getOmissionsCount() > 0) {
            risks.add("omit " + String.join(", ", preview.getOmissionsList()));
        }
        if (preview.getTakeoversCount() > 0) {
            risks.add("let " + String.join(", ", preview.getTakeoversList()) + " change the groups of other files");
        }
        for (ApplyRulesReply.Effect effect : preview.getEffectsList()) {
            String groups = CliMessages.formatGroupCount(effect.getGroups());
            switch (effect.getGroups() > 0 ? effect.getKind() : "") {
                case "stops_adding" -> risks.add("stop aggregating the totals of " + groups);
                case "expires" -> risks.add("expire " + groups + " immediately");
                case "loses_series" -> risks.add("expire series of " + groups + " immediately");
                default -> {}
            }
        }
        return risks;
    }

    /** Returns whether a script must confirm the change. */
    static boolean needsYesFlag(ApplyRulesReply preview) {
        return preview.getNeedsConfirmation() || preview.getOmissionsCount() > 0;
    }

    /** Prints the rules diff and its effects to stderr, and asks the user whether to apply the change. */
    final boolean confirmChange(Prompt prompt, String file, ApplyRulesReply preview, String text) throws IOException {
        printMessage(formatDiff(preview, file, text) + "\n");
        err().print(OutputFormat.TABLE.write(
                RulesEffects.addTo(new Report(), preview, limit, /* listsAllRules= */ false), false));
        err().println();
        printWarnings(preview);
        List<String> risks = describeRisks(preview);
        return prompt.confirm(
                risks.isEmpty() ? "Apply these rules?" : "These rules " + String.join(" and ", risks) + ". Apply them?",
                false);
    }

    /**
     * Prints the result of a confirmed change. Table output gets only a short message, because {@link #confirmChange}
     * has already shown the effects.
     */
    final void printConfirmedResult(ApplyRulesReply reply, String text) {
        if (format() == OutputFormat.TABLE) {
            printMessage("the rules were applied");
        } else {
            printReport(buildReport(reply, text, true));
        }
    }

    static String formatDiff(ApplyRulesReply reply, String file, String text) {
        return RulesDiff.format(reply.getPreviousText(), text, file);
    }

    final Report buildReport(ApplyRulesReply reply, String text, boolean isAccepted) {
        boolean differs = !reply.getPreviousText().equals(text);
        Report report = new Report()
                .addField("differs", Cell.ofYesNo(differs))
                .addField("applied", Cell.ofYesNo(differs && isAccepted))
                .addField("needs_confirmation", Cell.ofYesNo(needsYesFlag(reply)));
        return RulesEffects.addTo(report, reply, limit, format() != OutputFormat.TABLE);
    }
}

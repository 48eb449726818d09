package dev.quorumgate.admin.cli.rules;

import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.proto.admin.ApplyRulesReply;
import dev.quorumgate.proto.admin.ApplyRulesRequest;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code rules apply}. */
@Command(
        name = "apply",
        description = {
            "Replace the rules of the cluster, and show which groups are affected.",
            "If the access section locks clients out, --yes is required; without it, nothing changes,"
                    + " and the exit code is 6."
        })
public final class RulesApplyVerb extends RulesFileVerb {
    @Option(names = "--dry-run", description = "Check the file and show its effects, but change nothing.")
    private boolean isDryRun;

    @Option(names = "--yes", description = "Apply the rules even if they lock clients out.")
    private boolean isSure;

    @Override
    protected ExitCode run(Endpoints endpoints) throws IOException {
        String text = text();
        ApplyRulesReply reply = send(
                endpoints,
                ApplyRulesRequest.newBuilder().setText(text).setDryRun(isDryRun).setRefuseLockout(!isSure));
        boolean isRefused = !isDryRun && !isSure && reply.getNeedsConfirmation();
        show(report(reply, text, !isDryRun && !isRefused));
        if (isRefused) {
            say("nothing was changed, because these rules lock clients out; to confirm, add --yes");
            return ExitCode.REFUSED;
        }
        return ExitCode.DONE;
    }
}

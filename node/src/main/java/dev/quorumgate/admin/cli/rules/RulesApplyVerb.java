package dev.quorumgate.admin.cli.rules;

import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code rules apply}. */
@Command(name = "apply", description = "Replace the rules of the cluster, and show which groups that affects.")
public final class RulesApplyVerb extends RulesFileVerb {
    @Option(names = "--dry-run", description = "Check the file and show its effects, but change nothing.")
    private boolean isDryRun;

    @Override
    protected ExitCode run(Endpoints endpoints) throws IOException {
        String text = text();
        show(report(send(endpoints, text, isDryRun), text, isDryRun));
        return ExitCode.DONE;
    }
}

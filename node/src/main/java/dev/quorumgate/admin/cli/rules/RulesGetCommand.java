package dev.quorumgate.admin.cli.rules;

import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.OutputFormat;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.GetRulesReply;
import dev.quorumgate.proto.admin.GetRulesRequest;
import picocli.CommandLine.Command;

/** The {@code rules get} command, which prints the cluster's current rules. */
@Command(name = "get", description = "Print the rules as they were applied, with their comments.")
public final class RulesGetCommand extends OnlineCommand {
    @Override
    protected ExitCode run(Endpoints endpoints) {
        GetRulesReply reply = endpoints.stub().getRules(GetRulesRequest.getDefaultInstance());
        if (format() == OutputFormat.TABLE) {
            out().print(reply.getText()); // valid YAML has no terminal escape codes
        } else {
            printReport(new Report()
                    .addField("version", Cell.of(reply.getVersion()))
                    .addField("text", Cell.of(reply.getText())));
        }
        return ExitCode.DONE;
    }
}

package dev.quorumgate.cli.verb;

import dev.quorumgate.cli.Endpoints;
import dev.quorumgate.cli.ExitCode;
import dev.quorumgate.cli.OnlineVerb;
import dev.quorumgate.cli.output.Cell;
import dev.quorumgate.cli.output.Format;
import dev.quorumgate.cli.output.Report;
import dev.quorumgate.proto.admin.GetRulesReply;
import dev.quorumgate.proto.admin.GetRulesRequest;
import picocli.CommandLine.Command;

/** {@code rules get}. */
@Command(name = "get", description = "Print the rules as they were applied, with their comments.")
public final class RulesGetVerb extends OnlineVerb {
    @Override
    protected ExitCode run(Endpoints endpoints) {
        GetRulesReply reply = endpoints.stub().getRules(GetRulesRequest.getDefaultInstance());
        if (format() == Format.TABLE) {
            out().print(reply.getText()); // YAML allows no escape codes
        } else {
            show(new Report().fact("version", Cell.of(reply.getVersion())).fact("text", Cell.of(reply.getText())));
        }
        return ExitCode.DONE;
    }
}

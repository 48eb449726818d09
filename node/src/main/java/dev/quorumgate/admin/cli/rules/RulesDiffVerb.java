package dev.quorumgate.admin.cli.rules;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.OutputFormat;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.ApplyRulesReply;
import dev.quorumgate.proto.admin.ApplyRulesRequest;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code rules diff}. */
@Command(
        name = "diff",
        description = "Compare a file with the rules of the cluster, and show which groups it would affect.")
public final class RulesDiffVerb extends RulesFileVerb {
    private static final int CONTEXT_LINES = 3;

    @Override
    protected ExitCode run(Endpoints endpoints) throws IOException {
        String text = text();
        ApplyRulesReply reply =
                send(endpoints, ApplyRulesRequest.newBuilder().setText(text).setDryRun(true));
        List<String> before = reply.getPreviousText().lines().toList();
        String diff = String.join(
                "\n",
                UnifiedDiffUtils.generateUnifiedDiff(
                        "cluster",
                        file(),
                        before,
                        DiffUtils.diff(before, text.lines().toList()),
                        CONTEXT_LINES));
        Report report = report(reply, text, false);
        if (format() != OutputFormat.TABLE) {
            report.fact("diff", Cell.of(diff));
        } else if (!diff.isEmpty()) {
            out().println(diff + "\n");
        }
        show(report);
        return ExitCode.DONE;
    }
}

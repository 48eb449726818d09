package dev.quorumgate.admin.cli.group;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.output.OutputFormat;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * The {@code --limit} flag of list commands. JSON and YAML output is unlimited by default, because a script would not
 * notice the message that a list is truncated.
 */
final class LimitOption {
    static final int TABLE_DEFAULT = 100;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Maximum number of rows; 0 for all. Default: 100 in a table, all in JSON and YAML.")
    private Optional<Integer> limit = Optional.empty();

    int rowLimit(OutputFormat format) {
        int rows = limit.orElse(format == OutputFormat.TABLE ? TABLE_DEFAULT : 0);
        if (rows < 0) {
            throw new CliException(ExitCode.USAGE, "--limit: expected a number of rows, or 0 for all, got " + rows);
        }
        return rows == 0 ? Integer.MAX_VALUE : rows;
    }
}

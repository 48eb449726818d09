package dev.quorumgate.admin.cli.status;

import dev.quorumgate.admin.cli.base.CliCommand;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.OutputFormat;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.gateway.telemetry.BuildInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code version} command, which prints the CLI's version. The {@code status} command shows the nodes' versions.
 */
@Command(name = "version", description = "Show the version, the source revision and the Java version.")
public final class VersionCommand extends CliCommand {
    @Option(names = "--short", description = "Show only the version.")
    private boolean isShort;

    @Override
    protected ExitCode run() {
        BuildInfo build = BuildInfo.load();
        if (isShort) {
            out().println(build.version());
        } else if (format() == OutputFormat.TABLE) {
            out().print(build.formatVersionOutput());
        } else {
            printReport(new Report()
                    .addField("version", Cell.of(build.version()))
                    .addField("branch", Cell.of(build.branch()))
                    .addField("revision", Cell.of(build.revision()))
                    .addField("java_version", Cell.of(build.javaVersion()))
                    .addField("platform", Cell.of(build.operatingSystem() + "/" + build.architecture())));
        }
        return ExitCode.DONE;
    }
}

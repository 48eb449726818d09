package dev.quorumgate.admin.cli.base;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A command that only groups subcommands, such as {@code member} in {@code member list}. */
@CommandLine.Command(
        synopsisHeading = "usage: ",
        descriptionHeading = "%n",
        optionListHeading = "%nFlags:%n",
        commandListHeading = "%nCommands:%n",
        synopsisSubcommandLabel = "COMMAND",
        usageHelpWidth = 120)
public final class ParentCommand implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    @SuppressWarnings("UnusedVariable") // read by picocli
    private boolean isHelpRequested;

    public static CommandLine of(String name, String description, List<CliCommand> subcommands) {
        CommandLine parent = new CommandLine(new ParentCommand());
        parent.getCommandSpec().name(name).usageMessage().description(description);
        subcommands.forEach(parent::addSubcommand);
        return parent;
    }

    /** Throws a usage error, because picocli calls this method only if no subcommand was given. */
    @Override
    public void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(),
                "expected one of " + String.join(", ", spec.subcommands().keySet()) + " after '" + spec.name() + "'");
    }
}

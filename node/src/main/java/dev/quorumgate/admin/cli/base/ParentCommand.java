package dev.quorumgate.admin.cli.base;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A command with subcommands, such as {@code member list}. */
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
    @SuppressWarnings("UnusedVariable") // picocli acts on it
    private boolean isHelpWanted;

    /** A command with its subcommands. */
    public static CommandLine of(String noun, String description, List<CliCommand> commands) {
        CommandLine group = new CommandLine(new ParentCommand());
        group.getCommandSpec().name(noun).usageMessage().description(description);
        commands.forEach(group::addSubcommand);
        return group;
    }

    /** Called only without a subcommand. */
    @Override
    public void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(),
                "expected one of " + String.join(", ", spec.subcommands().keySet()) + " after '" + spec.name() + "'");
    }
}

package dev.quorumgate.admin.cli;

import dev.quorumgate.admin.cli.backup.BackupInspectCommand;
import dev.quorumgate.admin.cli.backup.BackupRestoreCommand;
import dev.quorumgate.admin.cli.backup.BackupRewindCommand;
import dev.quorumgate.admin.cli.backup.BackupSaveCommand;
import dev.quorumgate.admin.cli.backup.BackupVerifyCommand;
import dev.quorumgate.admin.cli.backup.RecoverApplyCommand;
import dev.quorumgate.admin.cli.backup.RecoverPlanCommand;
import dev.quorumgate.admin.cli.backup.SnapshotCreateCommand;
import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.CommandHelp;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.ParentCommand;
import dev.quorumgate.admin.cli.base.ServerErrors;
import dev.quorumgate.admin.cli.complete.CompletionCommand;
import dev.quorumgate.admin.cli.doctor.DoctorCommand;
import dev.quorumgate.admin.cli.group.GroupDeleteCommand;
import dev.quorumgate.admin.cli.group.GroupDeleteSeriesCommand;
import dev.quorumgate.admin.cli.group.GroupGetCommand;
import dev.quorumgate.admin.cli.group.GroupListCommand;
import dev.quorumgate.admin.cli.group.GroupRestoreCommand;
import dev.quorumgate.admin.cli.group.JobListCommand;
import dev.quorumgate.admin.cli.group.JobPauseCommand;
import dev.quorumgate.admin.cli.group.JobRefusedCommand;
import dev.quorumgate.admin.cli.group.JobResumeCommand;
import dev.quorumgate.admin.cli.group.JobRetireCommand;
import dev.quorumgate.admin.cli.group.PushCliCommand;
import dev.quorumgate.admin.cli.group.TopCommand;
import dev.quorumgate.admin.cli.group.WipeCommand;
import dev.quorumgate.admin.cli.importing.ImportCommand;
import dev.quorumgate.admin.cli.member.DrainCommand;
import dev.quorumgate.admin.cli.member.LeaderShowCommand;
import dev.quorumgate.admin.cli.member.LeaderStepDownCommand;
import dev.quorumgate.admin.cli.member.LeaderTransferCommand;
import dev.quorumgate.admin.cli.member.MemberAddCommand;
import dev.quorumgate.admin.cli.member.MemberListCommand;
import dev.quorumgate.admin.cli.member.MemberPromoteCommand;
import dev.quorumgate.admin.cli.member.MemberRemoveCommand;
import dev.quorumgate.admin.cli.member.MemberReplaceCommand;
import dev.quorumgate.admin.cli.member.UndrainCommand;
import dev.quorumgate.admin.cli.rules.RulesApplyCommand;
import dev.quorumgate.admin.cli.rules.RulesDiffCommand;
import dev.quorumgate.admin.cli.rules.RulesEditCommand;
import dev.quorumgate.admin.cli.rules.RulesGetCommand;
import dev.quorumgate.admin.cli.status.AlarmClearCommand;
import dev.quorumgate.admin.cli.status.AlarmListCommand;
import dev.quorumgate.admin.cli.status.HealthCommand;
import dev.quorumgate.admin.cli.status.StatusCommand;
import dev.quorumgate.admin.cli.status.VerifyCommand;
import dev.quorumgate.admin.cli.status.VersionCommand;
import dev.quorumgate.admin.cli.tls.TlsInitCommand;
import dev.quorumgate.admin.cli.tls.TlsKubernetesCommand;
import dev.quorumgate.admin.cli.tls.TlsListCommand;
import dev.quorumgate.admin.cli.tls.TlsNodeCommand;
import dev.quorumgate.admin.cli.tls.TlsOperatorCommand;
import dev.quorumgate.admin.cli.tls.TlsRenewCommand;
import dev.quorumgate.common.text.ControlCharacters;
import dev.quorumgate.common.text.FileFailure;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * The entry point for {@code quorumgate COMMAND}. Builds the picocli command tree, runs the requested command, and maps
 * failures to error messages and exit codes.
 */
public final class Cli {
    private static final String NAME = "quorumgate";

    private static final List<String> COMMANDS = CommandGroups.commands();

    /** A strong reference, because the logger would lose its log level if it were garbage collected. */
    private static final Logger GRPC_LOGGER = Logger.getLogger("io.grpc");

    private Cli() {}

    /** Runs a command and returns its exit code. */
    public static int run(List<String> arguments, PrintWriter out, PrintWriter err) {
        GRPC_LOGGER.setLevel(Level.OFF); // a failed call reports the same error
        CommandLine root = arguments.isEmpty() || !COMMANDS.contains(arguments.get(0))
                ? buildCommandTree().addSubcommand("serve", new RootCommand()) // only so that it can be suggested
                : buildTreeWith(arguments.get(0));
        try {
            return root.setOut(out).setErr(err).execute(arguments.toArray(String[]::new));
        } finally {
            out.flush();
            err.flush();
        }
    }

    /** Returns the top-level help text, which lists the commands. */
    public static String usage() {
        return buildCommandTree().getUsageMessage(Ansi.OFF);
    }

    /** Returns the output of {@code quorumgate help flags}. */
    public static String sharedFlags() {
        CommandLine sampleCommand = new CommandLine(new StatusCommand());
        return "Flags that most commands share:\n"
                + new CommandHelp(sampleCommand.getCommandSpec(), CommandLine.Help.defaultColorScheme(Ansi.OFF))
                        .sharedOptionList();
    }

    static Set<String> commandNames() {
        return Set.copyOf(COMMANDS);
    }

    static Set<String> subcommandsOf(String command) {
        return createCommand(command).getSubcommands().keySet();
    }

    /** Builds the complete command tree. */
    public static CommandLine buildCommandTree() {
        return buildTreeWith(COMMANDS.toArray(String[]::new));
    }

    /**
     * Builds a tree with only the given top-level commands, because building all commands takes longer than running
     * most of them.
     */
    private static CommandLine buildTreeWith(String... commands) {
        CommandLine root = new CommandLine(new RootCommand());
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandGroups::renderCommandList);
        for (String command : commands) {
            root.addSubcommand(command, createCommand(command));
        }
        return root.setCaseInsensitiveEnumValuesAllowed(true)
                .setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF))
                .setHelpFactory(CommandHelp::new)
                .setParameterExceptionHandler(Cli::handleUsageError)
                .setExecutionExceptionHandler((failure, command, parsed) -> handleFailure(failure, command));
    }

    private static CommandLine createCommand(String name) {
        return switch (name) {
            case "status" -> new CommandLine(new StatusCommand());
            case "health" -> new CommandLine(new HealthCommand());
            case "member" ->
                ParentCommand.of(
                        name,
                        "Add, replace and remove members.",
                        List.of(
                                new MemberListCommand(),
                                new MemberAddCommand(),
                                new MemberPromoteCommand(),
                                new MemberRemoveCommand(),
                                new MemberReplaceCommand()));
            case "leader" ->
                ParentCommand.of(
                        name,
                        "Show or change the leader.",
                        List.of(new LeaderShowCommand(), new LeaderTransferCommand(), new LeaderStepDownCommand()));
            case "drain" -> new CommandLine(new DrainCommand());
            case "undrain" -> new CommandLine(new UndrainCommand());
            case "snapshot" -> ParentCommand.of(name, "Manage snapshots.", List.of(new SnapshotCreateCommand()));
            case "verify" -> new CommandLine(new VerifyCommand());
            case "alarm" ->
                ParentCommand.of(
                        name, "List and clear alarms.", List.of(new AlarmListCommand(), new AlarmClearCommand()));
            case "job" ->
                ParentCommand.of(
                        name,
                        "Show which jobs are overdue or failing and why, and pause or retire them.",
                        List.of(
                                new JobListCommand(),
                                new JobRefusedCommand(),
                                new JobPauseCommand(),
                                new JobResumeCommand(),
                                new JobRetireCommand()));
            case "group" ->
                ParentCommand.of(
                        name,
                        "List, show, delete and restore metric groups and their series.",
                        List.of(
                                new GroupListCommand(),
                                new GroupGetCommand(),
                                new GroupDeleteCommand(),
                                new GroupDeleteSeriesCommand(),
                                new GroupRestoreCommand()));
            case "rules" ->
                ParentCommand.of(
                        name,
                        "Manage the rules for TTL, limits, schedules, aggregation and access.",
                        List.of(
                                new RulesGetCommand(),
                                new RulesEditCommand(),
                                new RulesDiffCommand(),
                                new RulesApplyCommand()));
            case "push" -> new CommandLine(new PushCliCommand());
            case "wipe" -> new CommandLine(new WipeCommand());
            case "top" -> new CommandLine(new TopCommand());
            case "backup" ->
                ParentCommand.of(
                        name,
                        "Save, check and restore backups.",
                        List.of(
                                new BackupSaveCommand(),
                                new BackupInspectCommand(),
                                new BackupVerifyCommand(),
                                new BackupRewindCommand(),
                                new BackupRestoreCommand()));
            case "recover" ->
                ParentCommand.of(
                        name,
                        "Start a new cluster after a permanent loss of quorum.",
                        List.of(new RecoverPlanCommand(), new RecoverApplyCommand()));
            case "tls" ->
                ParentCommand.of(
                        name,
                        "Create and renew certificates.",
                        List.of(
                                new TlsInitCommand(),
                                new TlsNodeCommand(),
                                new TlsOperatorCommand(),
                                new TlsRenewCommand(),
                                new TlsListCommand(),
                                new TlsKubernetesCommand()));
            case "doctor" -> new CommandLine(new DoctorCommand());
            case "import" -> new CommandLine(new ImportCommand());
            case "version" -> new CommandLine(new VersionCommand());
            case "completion" -> new CommandLine(new CompletionCommand(Cli::buildCommandTree));
            default -> throw new IllegalArgumentException("no verb '" + name + "'");
        };
    }

    private static int handleUsageError(CommandLine.ParameterException error, String[] arguments) {
        CommandLine command = error.getCommandLine();
        command.getErr().println(NAME + ": " + describeUsageError(error));
        CommandLine.UnmatchedArgumentException.printSuggestions(error, command.getErr());
        command.getErr()
                .println("'" + command.getCommandSpec().qualifiedName() + " --help' lists the "
                        + (command.getSubcommands().isEmpty() ? "flags" : "commands"));
        return ExitCode.USAGE.number();
    }

    private static String describeUsageError(CommandLine.ParameterException error) {
        if (error instanceof CommandLine.UnmatchedArgumentException unmatched) {
            List<String> unknown = unmatched.getUnmatched();
            boolean isFlag = unknown.get(0).startsWith("-");
            boolean expectsCommand = error.getCommandLine().getSubcommands().size() > 0;
            if (expectsCommand && isFlag && SubcommandFinder.isCommonFlag(unknown.get(0))) {
                return "expected a command";
            }
            return (isFlag ? "unknown flag " : expectsCommand ? "unknown command " : "unexpected argument ") + "'"
                    + unknown.get(0) + "'";
        }
        return String.valueOf(error.getMessage());
    }

    private static int handleFailure(Exception failure, CommandLine command) {
        CliException reported;
        if (failure instanceof CliException cliFailure) {
            reported = cliFailure;
        } else if (failure instanceof StatusRuntimeException status) {
            reported = ServerErrors.toCliException(status);
        } else if (failure instanceof CommandLine.ParameterException error) {
            return handleUsageError(error, new String[0]);
        } else if (failure instanceof IOException ioFailure) {
            reported = new CliException(ExitCode.FAILED, FileFailure.describe(ioFailure));
        } else {
            reported = new CliException(ExitCode.FAILED, "internal error: " + failure + " (please report this)");
        }
        command.getErr().println(ControlCharacters.escape(NAME + ": " + reported.getMessage()));
        return reported.exitCode().number();
    }

    @CommandLine.Command(
            name = NAME,
            header = "Quorumgate is a highly available, drop-in Prometheus Pushgateway"
                    + " with TTL, aggregation, OTLP and cron monitoring.%n",
            synopsisHeading = "usage: ",
            customSynopsis = {
                "quorumgate COMMAND [flags]  administer a cluster",
                "       quorumgate [serve] [flags]  run a node"
            },
            commandListHeading = "",
            footer =
                    "%nRun 'quorumgate COMMAND --help' for a command's flags, or 'quorumgate serve --help' for the node flags.",
            usageHelpWidth = 120)
    private static final class RootCommand implements Runnable {
        @CommandLine.Spec
        private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

        @Override
        public void run() {
            throw new CommandLine.ParameterException(spec.commandLine(), "expected a command");
        }
    }
}

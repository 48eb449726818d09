package dev.quorumgate.cli;

import dev.quorumgate.cli.verb.AlarmClearVerb;
import dev.quorumgate.cli.verb.AlarmListVerb;
import dev.quorumgate.cli.verb.BackupInspectVerb;
import dev.quorumgate.cli.verb.BackupRestoreVerb;
import dev.quorumgate.cli.verb.BackupSaveVerb;
import dev.quorumgate.cli.verb.BackupVerifyVerb;
import dev.quorumgate.cli.verb.CompletionVerb;
import dev.quorumgate.cli.verb.DoctorVerb;
import dev.quorumgate.cli.verb.DrainVerb;
import dev.quorumgate.cli.verb.GroupDeleteVerb;
import dev.quorumgate.cli.verb.GroupGetVerb;
import dev.quorumgate.cli.verb.GroupListVerb;
import dev.quorumgate.cli.verb.GroupRestoreVerb;
import dev.quorumgate.cli.verb.HealthVerb;
import dev.quorumgate.cli.verb.ImportVerb;
import dev.quorumgate.cli.verb.JobListVerb;
import dev.quorumgate.cli.verb.JobRefusedVerb;
import dev.quorumgate.cli.verb.LeaderShowVerb;
import dev.quorumgate.cli.verb.LeaderStepDownVerb;
import dev.quorumgate.cli.verb.LeaderTransferVerb;
import dev.quorumgate.cli.verb.MemberAddVerb;
import dev.quorumgate.cli.verb.MemberListVerb;
import dev.quorumgate.cli.verb.MemberPromoteVerb;
import dev.quorumgate.cli.verb.MemberRemoveVerb;
import dev.quorumgate.cli.verb.MemberReplaceVerb;
import dev.quorumgate.cli.verb.PushVerb;
import dev.quorumgate.cli.verb.RecoverApplyVerb;
import dev.quorumgate.cli.verb.RecoverPlanVerb;
import dev.quorumgate.cli.verb.RulesApplyVerb;
import dev.quorumgate.cli.verb.RulesDiffVerb;
import dev.quorumgate.cli.verb.RulesGetVerb;
import dev.quorumgate.cli.verb.SnapshotCreateVerb;
import dev.quorumgate.cli.verb.StatusVerb;
import dev.quorumgate.cli.verb.TopVerb;
import dev.quorumgate.cli.verb.UndrainVerb;
import dev.quorumgate.cli.verb.VerifyVerb;
import dev.quorumgate.cli.verb.VersionVerb;
import dev.quorumgate.cli.verb.WipeVerb;
import dev.quorumgate.cluster.FileFailure;
import dev.quorumgate.text.ControlCharacters;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/** The commands for operators: {@code quorumgate VERB}. */
public final class Cli {
    private static final String NAME = "quorumgate";

    /** The commands in the order of the help text. */
    private static final List<String> VERBS = List.of(
            "status",
            "health",
            "member",
            "leader",
            "drain",
            "undrain",
            "snapshot",
            "verify",
            "alarm",
            "job",
            "group",
            "rules",
            "push",
            "import",
            "wipe",
            "top",
            "doctor",
            "backup",
            "recover",
            "version",
            "completion");

    /** A strong reference, so that the level of the logger stays. */
    private static final Logger GRPC = Logger.getLogger("io.grpc");

    private Cli() {}

    /** Runs a command and returns its exit code. */
    public static int run(List<String> arguments, PrintWriter out, PrintWriter err) {
        GRPC.setLevel(Level.OFF); // the failed call reports the same
        CommandLine root = arguments.isEmpty() || !VERBS.contains(arguments.get(0))
                ? tree().addSubcommand("serve", new Root()) // it is not for this command, but may have been meant
                : treeOf(arguments.get(0));
        try {
            return root.setOut(out).setErr(err).execute(arguments.toArray(String[]::new));
        } finally {
            out.flush();
            err.flush();
        }
    }

    /** The usage. */
    public static String usage() {
        return tree().getUsageMessage(Ansi.OFF);
    }

    /** All commands. */
    public static CommandLine tree() {
        return treeOf(VERBS.toArray(String[]::new));
    }

    /** Building all commands takes longer than running most of them. */
    private static CommandLine treeOf(String... verbs) {
        CommandLine root = new CommandLine(new Root());
        for (String verb : verbs) {
            root.addSubcommand(verb, verb(verb));
        }
        return root.setCaseInsensitiveEnumValuesAllowed(true)
                .setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF))
                .setParameterExceptionHandler(Cli::mistaken)
                .setExecutionExceptionHandler((failure, command, parsed) -> failed(failure, command));
    }

    private static CommandLine verb(String name) {
        return switch (name) {
            case "status" -> new CommandLine(new StatusVerb());
            case "health" -> new CommandLine(new HealthVerb());
            case "member" ->
                VerbGroup.of(
                        name,
                        "Add, replace and remove members.",
                        List.of(
                                new MemberListVerb(),
                                new MemberAddVerb(),
                                new MemberPromoteVerb(),
                                new MemberRemoveVerb(),
                                new MemberReplaceVerb()));
            case "leader" ->
                VerbGroup.of(
                        name,
                        "Show or change the leader.",
                        List.of(new LeaderShowVerb(), new LeaderTransferVerb(), new LeaderStepDownVerb()));
            case "drain" -> new CommandLine(new DrainVerb());
            case "undrain" -> new CommandLine(new UndrainVerb());
            case "snapshot" -> VerbGroup.of(name, "Manage snapshots.", List.of(new SnapshotCreateVerb()));
            case "verify" -> new CommandLine(new VerifyVerb());
            case "alarm" ->
                VerbGroup.of(name, "List and clear alarms.", List.of(new AlarmListVerb(), new AlarmClearVerb()));
            case "job" ->
                VerbGroup.of(
                        name,
                        "Show which jobs are overdue or failing, and why.",
                        List.of(new JobListVerb(), new JobRefusedVerb()));
            case "group" ->
                VerbGroup.of(
                        name,
                        "List, show, delete and restore groups.",
                        List.of(
                                new GroupListVerb(),
                                new GroupGetVerb(),
                                new GroupDeleteVerb(),
                                new GroupRestoreVerb()));
            case "rules" ->
                VerbGroup.of(
                        name,
                        "Manage expiry, limits, aggregation and access.",
                        List.of(new RulesGetVerb(), new RulesDiffVerb(), new RulesApplyVerb()));
            case "push" -> new CommandLine(new PushVerb());
            case "wipe" -> new CommandLine(new WipeVerb());
            case "top" -> new CommandLine(new TopVerb());
            case "backup" ->
                VerbGroup.of(
                        name,
                        "Save, check and restore backups.",
                        List.of(
                                new BackupSaveVerb(),
                                new BackupInspectVerb(),
                                new BackupVerifyVerb(),
                                new BackupRestoreVerb()));
            case "recover" ->
                VerbGroup.of(
                        name,
                        "Start a new cluster after the loss of a majority.",
                        List.of(new RecoverPlanVerb(), new RecoverApplyVerb()));
            case "doctor" -> new CommandLine(new DoctorVerb());
            case "import" -> new CommandLine(new ImportVerb());
            case "version" -> new CommandLine(new VersionVerb());
            case "completion" -> new CommandLine(new CompletionVerb());
            default -> throw new IllegalArgumentException("no verb '" + name + "'");
        };
    }

    private static int mistaken(CommandLine.ParameterException mistake, String[] arguments) {
        CommandLine command = mistake.getCommandLine();
        command.getErr().println(NAME + ": " + words(mistake));
        CommandLine.UnmatchedArgumentException.printSuggestions(mistake, command.getErr());
        command.getErr()
                .println("'" + command.getCommandSpec().qualifiedName() + " --help' lists the "
                        + (command.getSubcommands().isEmpty() ? "flags" : "commands"));
        return ExitCode.USAGE.number();
    }

    private static String words(CommandLine.ParameterException mistake) {
        if (mistake instanceof CommandLine.UnmatchedArgumentException unmatched) {
            List<String> unknown = unmatched.getUnmatched();
            boolean isFlag = unknown.get(0).startsWith("-");
            boolean isVerb = mistake.getCommandLine().getSubcommands().size() > 0;
            return (isFlag ? "unknown flag " : isVerb ? "unknown command " : "unexpected argument ") + "'"
                    + unknown.get(0) + "'";
        }
        return String.valueOf(mistake.getMessage());
    }

    private static int failed(Exception failure, CommandLine command) {
        CliException reported;
        if (failure instanceof CliException known) {
            reported = known;
        } else if (failure instanceof StatusRuntimeException status) {
            reported = ServerErrors.of(status);
        } else if (failure instanceof CommandLine.ParameterException mistake) {
            return mistaken(mistake, new String[0]);
        } else if (failure instanceof IOException of) {
            reported = new CliException(ExitCode.FAILED, FileFailure.words(of));
        } else {
            reported = new CliException(ExitCode.FAILED, "internal error: " + failure + " (please report this)");
        }
        command.getErr().println(ControlCharacters.escape(NAME + ": " + reported.getMessage()));
        return reported.exitCode().number();
    }

    @CommandLine.Command(
            name = NAME,
            synopsisHeading = "usage: ",
            customSynopsis = {
                "quorumgate COMMAND [flags]  administer a cluster",
                "       quorumgate [serve] [flags]  run a node"
            },
            commandListHeading = "%nCommands:%n",
            footer =
                    "%n'quorumgate COMMAND --help' shows the flags of a command, 'quorumgate serve --help' those of a node.",
            usageHelpWidth = 120)
    private static final class Root implements Runnable {
        @CommandLine.Spec
        private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

        @Override
        public void run() {
            throw new CommandLine.ParameterException(spec.commandLine(), "expected a command");
        }
    }
}

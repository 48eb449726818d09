package dev.quorumgate.admin.cli;

import dev.quorumgate.admin.cli.backup.BackupInspectVerb;
import dev.quorumgate.admin.cli.backup.BackupRestoreVerb;
import dev.quorumgate.admin.cli.backup.BackupRewindVerb;
import dev.quorumgate.admin.cli.backup.BackupSaveVerb;
import dev.quorumgate.admin.cli.backup.BackupVerifyVerb;
import dev.quorumgate.admin.cli.backup.RecoverApplyVerb;
import dev.quorumgate.admin.cli.backup.RecoverPlanVerb;
import dev.quorumgate.admin.cli.backup.SnapshotCreateVerb;
import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.ServerErrors;
import dev.quorumgate.admin.cli.base.VerbGroup;
import dev.quorumgate.admin.cli.base.VerbHelp;
import dev.quorumgate.admin.cli.complete.CompletionVerb;
import dev.quorumgate.admin.cli.doctor.DoctorVerb;
import dev.quorumgate.admin.cli.group.GroupDeleteSeriesVerb;
import dev.quorumgate.admin.cli.group.GroupDeleteVerb;
import dev.quorumgate.admin.cli.group.GroupGetVerb;
import dev.quorumgate.admin.cli.group.GroupListVerb;
import dev.quorumgate.admin.cli.group.GroupRestoreVerb;
import dev.quorumgate.admin.cli.group.JobListVerb;
import dev.quorumgate.admin.cli.group.JobRefusedVerb;
import dev.quorumgate.admin.cli.group.JobRetireVerb;
import dev.quorumgate.admin.cli.group.PushVerb;
import dev.quorumgate.admin.cli.group.TopVerb;
import dev.quorumgate.admin.cli.group.WipeVerb;
import dev.quorumgate.admin.cli.importing.ImportVerb;
import dev.quorumgate.admin.cli.member.DrainVerb;
import dev.quorumgate.admin.cli.member.LeaderShowVerb;
import dev.quorumgate.admin.cli.member.LeaderStepDownVerb;
import dev.quorumgate.admin.cli.member.LeaderTransferVerb;
import dev.quorumgate.admin.cli.member.MemberAddVerb;
import dev.quorumgate.admin.cli.member.MemberListVerb;
import dev.quorumgate.admin.cli.member.MemberPromoteVerb;
import dev.quorumgate.admin.cli.member.MemberRemoveVerb;
import dev.quorumgate.admin.cli.member.MemberReplaceVerb;
import dev.quorumgate.admin.cli.member.UndrainVerb;
import dev.quorumgate.admin.cli.rules.RulesApplyVerb;
import dev.quorumgate.admin.cli.rules.RulesDiffVerb;
import dev.quorumgate.admin.cli.rules.RulesEditVerb;
import dev.quorumgate.admin.cli.rules.RulesGetVerb;
import dev.quorumgate.admin.cli.status.AlarmClearVerb;
import dev.quorumgate.admin.cli.status.AlarmListVerb;
import dev.quorumgate.admin.cli.status.HealthVerb;
import dev.quorumgate.admin.cli.status.StatusVerb;
import dev.quorumgate.admin.cli.status.VerifyVerb;
import dev.quorumgate.admin.cli.status.VersionVerb;
import dev.quorumgate.admin.cli.tls.TlsInitVerb;
import dev.quorumgate.admin.cli.tls.TlsListVerb;
import dev.quorumgate.admin.cli.tls.TlsNodeVerb;
import dev.quorumgate.admin.cli.tls.TlsOperatorVerb;
import dev.quorumgate.admin.cli.tls.TlsRenewVerb;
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

/** The commands for operators: {@code quorumgate VERB}. */
public final class Cli {
    private static final String NAME = "quorumgate";

    private static final List<String> VERBS = CommandGroups.commands();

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

    /** The text of {@code quorumgate help flags}. */
    public static String sharedFlags() {
        CommandLine any = new CommandLine(new StatusVerb());
        return "Flags that most commands share:\n"
                + new VerbHelp(any.getCommandSpec(), CommandLine.Help.defaultColorScheme(Ansi.OFF)).sharedOptionList();
    }

    static Set<String> verbs() {
        return Set.copyOf(VERBS);
    }

    static Set<String> subcommandsOf(String verb) {
        return verb(verb).getSubcommands().keySet();
    }

    /** All commands. */
    public static CommandLine tree() {
        return treeOf(VERBS.toArray(String[]::new));
    }

    /** Building all commands takes longer than running most of them. */
    private static CommandLine treeOf(String... verbs) {
        CommandLine root = new CommandLine(new Root());
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandGroups::render);
        for (String verb : verbs) {
            root.addSubcommand(verb, verb(verb));
        }
        return root.setCaseInsensitiveEnumValuesAllowed(true)
                .setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF))
                .setHelpFactory(VerbHelp::new)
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
                        "Show which jobs are overdue or failing and why, and retire them.",
                        List.of(new JobListVerb(), new JobRefusedVerb(), new JobRetireVerb()));
            case "group" ->
                VerbGroup.of(
                        name,
                        "List, show, delete and restore metric groups and their series.",
                        List.of(
                                new GroupListVerb(),
                                new GroupGetVerb(),
                                new GroupDeleteVerb(),
                                new GroupDeleteSeriesVerb(),
                                new GroupRestoreVerb()));
            case "rules" ->
                VerbGroup.of(
                        name,
                        "Manage the rules for TTL, limits, schedules, aggregation and access.",
                        List.of(new RulesGetVerb(), new RulesEditVerb(), new RulesDiffVerb(), new RulesApplyVerb()));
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
                                new BackupRewindVerb(),
                                new BackupRestoreVerb()));
            case "recover" ->
                VerbGroup.of(
                        name,
                        "Start a new cluster after a permanent loss of quorum.",
                        List.of(new RecoverPlanVerb(), new RecoverApplyVerb()));
            case "tls" ->
                VerbGroup.of(
                        name,
                        "Create and renew certificates.",
                        List.of(
                                new TlsInitVerb(),
                                new TlsNodeVerb(),
                                new TlsOperatorVerb(),
                                new TlsRenewVerb(),
                                new TlsListVerb()));
            case "doctor" -> new CommandLine(new DoctorVerb());
            case "import" -> new CommandLine(new ImportVerb());
            case "version" -> new CommandLine(new VersionVerb());
            case "completion" -> new CommandLine(new CompletionVerb(Cli::tree));
            default -> throw new IllegalArgumentException("no verb '" + name + "'");
        };
    }

    private static int mistaken(CommandLine.ParameterException error, String[] arguments) {
        CommandLine command = error.getCommandLine();
        command.getErr().println(NAME + ": " + describe(error));
        CommandLine.UnmatchedArgumentException.printSuggestions(error, command.getErr());
        command.getErr()
                .println("'" + command.getCommandSpec().qualifiedName() + " --help' lists the "
                        + (command.getSubcommands().isEmpty() ? "flags" : "commands"));
        return ExitCode.USAGE.number();
    }

    private static String describe(CommandLine.ParameterException error) {
        if (error instanceof CommandLine.UnmatchedArgumentException unmatched) {
            List<String> unknown = unmatched.getUnmatched();
            boolean isFlag = unknown.get(0).startsWith("-");
            boolean isVerb = error.getCommandLine().getSubcommands().size() > 0;
            if (isVerb && isFlag && SubcommandFinder.isCommonFlag(unknown.get(0))) {
                return "expected a command";
            }
            return (isFlag ? "unknown flag " : isVerb ? "unknown command " : "unexpected argument ") + "'"
                    + unknown.get(0) + "'";
        }
        return String.valueOf(error.getMessage());
    }

    private static int failed(Exception failure, CommandLine command) {
        CliException reported;
        if (failure instanceof CliException known) {
            reported = known;
        } else if (failure instanceof StatusRuntimeException status) {
            reported = ServerErrors.of(status);
        } else if (failure instanceof CommandLine.ParameterException error) {
            return mistaken(error, new String[0]);
        } else if (failure instanceof IOException of) {
            reported = new CliException(ExitCode.FAILED, FileFailure.describe(of));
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
    private static final class Root implements Runnable {
        @CommandLine.Spec
        private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

        @Override
        public void run() {
            throw new CommandLine.ParameterException(spec.commandLine(), "expected a command");
        }
    }
}

package dev.quorumgate.admin.cli.status;

import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.CellStyle;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.Alarm;
import dev.quorumgate.proto.admin.AlarmKind;
import dev.quorumgate.proto.admin.ClearAlarmsReply;
import dev.quorumgate.proto.admin.ClearAlarmsRequest;
import java.util.Arrays;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code alarm clear} command, which rechecks alarms and clears each alarm whose cause is resolved. */
@Command(
        name = "clear",
        description = {
            "Check alarms again, and clear those whose cause is gone.",
            "Exit code 6: the cause of an alarm still exists."
        })
public final class AlarmClearCommand extends OnlineCommand {
    private static final String KINDS =
            "NOSPACE, NOMEMORY, CORRUPT, DIVERGED, CLOCK_SKEW, SLOW_DISK, BAD_CONFIG, NO_LEADER, TWO_LEADERS, IMPAIRED or SENDERS_FULL";

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "NAME",
            defaultValue = "",
            description = "Only alarms of this member. Default: all members.")
    private String name = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "KIND",
            defaultValue = "",
            description = KINDS + ". Default: all of them.")
    private String kind = "";

    @Option(names = "--dry-run", description = "Check the alarms, but clear none.")
    private boolean isDryRun;

    @Override
    protected ExitCode run(Endpoints endpoints) {
        ClearAlarmsReply reply = endpoints
                .stub()
                .clearAlarms(ClearAlarmsRequest.newBuilder()
                        .setMember(name)
                        .setKind(parseKind())
                        .setDryRun(isDryRun)
                        .build());
        Report report = new Report().addField("dry_run", Cell.ofYesNo(isDryRun));
        Report.Section alarms = report.addSection("alarms")
                .addColumn("member")
                .addColumn("kind")
                .addColumn("cleared")
                .addColumn("detail");
        reply.getClearedList().forEach(alarm -> addAlarmRow(alarms, alarm, true));
        reply.getRemainingList().forEach(alarm -> addAlarmRow(alarms, alarm, false));
        printReport(report);
        if (reply.getRemainingCount() > 0) {
            printMessage("the cause of " + reply.getRemainingCount() + " of the alarms still exists");
        }
        return reply.getRemainingCount() == 0 ? ExitCode.DONE : ExitCode.REFUSED;
    }

    private static void addAlarmRow(Report.Section alarms, Alarm alarm, boolean isCleared) {
        alarms.addRow(
                Cell.of(alarm.getMember()),
                Cell.of(alarm.getKind().name()),
                Cell.ofYesNo(isCleared).withStyle(isCleared ? CellStyle.GOOD : CellStyle.BAD),
                Cell.of(alarm.getDetail()));
    }

    private AlarmKind parseKind() {
        if (kind.isEmpty()) {
            return AlarmKind.ALARM_KIND_UNSPECIFIED;
        }
        return Arrays.stream(AlarmKind.values())
                .filter(candidate -> candidate != AlarmKind.UNRECOGNIZED
                        && candidate != AlarmKind.ALARM_KIND_UNSPECIFIED
                        && candidate.name().equals(kind.toUpperCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> usageError("KIND: expected " + KINDS + ", got '" + kind + "'"));
    }
}

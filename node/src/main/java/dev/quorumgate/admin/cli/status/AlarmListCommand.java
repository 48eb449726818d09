package dev.quorumgate.admin.cli.status;

import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.CellStyle;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.Alarm;
import dev.quorumgate.proto.admin.ListAlarmsReply;
import dev.quorumgate.proto.admin.ListAlarmsRequest;
import picocli.CommandLine.Command;

/** The {@code alarm list} command, which lists the active alarms of all members. */
@Command(name = "list", description = "List the alarms of all members.")
public final class AlarmListCommand extends OnlineCommand {
    @Override
    protected ExitCode run(Endpoints endpoints) {
        ListAlarmsReply reply = endpoints.stub().listAlarms(ListAlarmsRequest.getDefaultInstance());
        Report report = new Report();
        Report.Section alarms = report.addSection("alarms")
                .addColumn("member")
                .addColumn("kind")
                .addColumn("since")
                .addColumn("detail");
        for (Alarm alarm : reply.getAlarmsList()) {
            alarms.addRow(
                    Cell.of(alarm.getMember()),
                    Cell.of(alarm.getKind().name()).withStyle(CellStyle.BAD),
                    CliMessages.timeCell(alarm.getSinceNanos()),
                    Cell.of(alarm.getDetail()));
        }
        printReport(report);
        if (reply.getSilentCount() > 0) {
            printMessage("could not be queried: " + String.join(", ", reply.getSilentList()));
        }
        return ExitCode.DONE;
    }
}

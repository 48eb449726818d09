package dev.quorumgate.admin.cli.group;

import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.AdminServiceGrpc.AdminServiceBlockingStub;
import dev.quorumgate.proto.admin.GroupSummary;
import dev.quorumgate.proto.admin.ListGroupsRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code group list}: lists groups with their push times and sizes. */
@Command(name = "list", description = "List groups.")
public final class GroupListCommand extends OnlineCommand {
    @Option(
            names = "--match",
            paramLabel = "SELECTOR",
            defaultValue = "",
            description = "Only groups that match, such as '{job=~\"etl-.*\"}'.")
    private String selector = "";

    @Option(
            names = "--sort",
            paramLabel = "ORDER",
            defaultValue = "",
            description = "Sort order: key, age, size or last_failure. Default: key.")
    private String sort = "";

    @Mixin
    private LimitOption limit = new LimitOption();

    @Override
    protected Duration maxWait() {
        return limit.rowLimit(format()) > LimitOption.TABLE_DEFAULT ? timeout().plus(BULK_TIMEOUT) : timeout();
    }

    @Override
    protected ExitCode run(Endpoints endpoints) {
        int rows = limit.rowLimit(format());
        // Extend the timeout only once the list proves long, so that an unresponsive cluster is still reported
        // promptly.
        int initialRows = Math.min(rows, LimitOption.TABLE_DEFAULT);
        List<GroupSummary> groups = fetchGroups(initialRows, endpoints.stub(timeout()));
        if (groups.size() > initialRows && rows > initialRows) {
            groups = fetchGroups(rows, endpoints.stub());
        }
        Report report = new Report();
        Report.Section section = addGroupSection(report, "groups");
        groups.stream().limit(rows).forEach(group -> addGroupRow(section, group));
        printReport(report);
        if (groups.size() > rows) {
            printMessage("showing only the first " + rows + " groups; --limit=0 shows all");
        }
        return ExitCode.DONE;
    }

    /** Fetches up to {@code rows + 1} groups. The extra group reveals that the list is truncated. */
    private List<GroupSummary> fetchGroups(int rows, AdminServiceBlockingStub stub) {
        List<GroupSummary> groups = new ArrayList<>();
        stub.listGroups(ListGroupsRequest.newBuilder()
                        .setSelector(selector)
                        .setSort(sort)
                        .setLimit(rows == Integer.MAX_VALUE ? rows : rows + 1)
                        .build())
                .forEachRemaining(groups::add);
        return groups;
    }

    static Report.Section addGroupSection(Report report, String key) {
        return report.addSection(key)
                .addColumn("labels", "GROUP")
                .addColumn("push_time", "PUSHED")
                .addColumn("failure_time", "FAILED")
                .addNumberColumn("families")
                .addNumberColumn("series")
                .addNumberColumn("bytes");
    }

    static void addGroupRow(Report.Section groups, GroupSummary group) {
        groups.addRow(
                CliMessages.labelsCell(group.getLabelsList()),
                CliMessages.timeCell(group.getPushNanos()),
                CliMessages.timeCell(group.getFailureNanos()),
                group.getExpired() ? Cell.of(0L, "expired") : Cell.of(group.getFamilies()),
                Cell.of(group.getSeries()),
                Cell.ofBytes(group.getBytes()));
    }
}

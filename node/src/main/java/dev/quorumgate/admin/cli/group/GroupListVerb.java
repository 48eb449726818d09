package dev.quorumgate.admin.cli.group;

import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineVerb;
import dev.quorumgate.admin.cli.base.Texts;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.GroupSummary;
import dev.quorumgate.proto.admin.ListGroupsRequest;
import java.util.Iterator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code group list}. */
@Command(name = "list", description = "List groups.")
public final class GroupListVerb extends OnlineVerb {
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
            description = "Order: key, age, size or last_failure. Default: key.")
    private String sort = "";

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "100",
            description = "Maximum number of groups. Default: ${DEFAULT-VALUE}.")
    private int limit;

    @Override
    protected ExitCode run(Endpoints endpoints) {
        if (limit < 1) {
            throw usage("--limit: expected a number of at least 1, got " + limit);
        }
        Iterator<GroupSummary> groups = endpoints
                .stub()
                .listGroups(ListGroupsRequest.newBuilder()
                        .setSelector(selector)
                        .setSort(sort)
                        .setLimit(limit)
                        .build());
        Report report = new Report();
        Report.Section section = section(report, "groups");
        int count = 0;
        for (; groups.hasNext(); count++) {
            add(section, groups.next());
        }
        show(report);
        if (count == limit) {
            say("there may be more; --limit shows them");
        }
        return ExitCode.DONE;
    }

    static Report.Section section(Report report, String key) {
        return report.section(key)
                .column("labels", "GROUP")
                .column("push_time", "PUSHED")
                .column("failure_time", "FAILED")
                .number("families")
                .number("series")
                .number("bytes");
    }

    static void add(Report.Section groups, GroupSummary group) {
        groups.row(
                Texts.group(group.getLabelsList()),
                Texts.time(group.getPushNanos()),
                Texts.time(group.getFailureNanos()),
                group.getExpired() ? Cell.of(0L, "expired") : Cell.of(group.getFamilies()),
                Cell.of(group.getSeries()),
                Cell.bytes(group.getBytes()));
    }
}

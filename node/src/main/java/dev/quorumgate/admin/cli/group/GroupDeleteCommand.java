package dev.quorumgate.admin.cli.group;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.DeleteGroupsReply;
import dev.quorumgate.proto.admin.DeleteGroupsRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code group delete}: deletes the groups that match a selector. */
@Command(
        name = "delete",
        description = {
            "Delete the matching groups. If more than one group matches, --yes or --expect is required;"
                    + " without either, the groups are listed, and the exit code is 6. 'group restore' undoes a deletion,"
                    + " unless it happened while pushes were rejected for lack of disk space or memory.",
            "This removes metrics, not runs. To clear a failed run or stop monitoring a job, use 'job retire'."
        })
public final class GroupDeleteCommand extends DeletionCommand {
    @Option(
            names = "--match",
            paramLabel = "SELECTOR",
            required = true,
            description = "Label matchers, such as '{job=\"etl\",zone=~\"eu-.*\"}'.")
    private String selector = "";

    @Override
    protected ExitCode run(Endpoints endpoints) {
        DeleteGroupsRequest.Builder request = DeleteGroupsRequest.newBuilder().setSelector(selector);
        if (isConfirmed()) {
            expectedCount.ifPresent(request::setExpectedCount);
            return deleteGroups(endpoints, request);
        }
        DeleteGroupsReply preview =
                endpoints.stub().deleteGroups(request.setDryRun(true).build());
        if (preview.getGroups() == 0 && !isDryRun) {
            throw new CliException(ExitCode.NOT_FOUND, "no group matches " + selector);
        }
        if (preview.getGroups() == 1 && !isDryRun) {
            return deleteGroups(endpoints, request.setDryRun(false).setExpectedCount(1));
        }
        Report report = new Report().addField("matching", Cell.of(preview.getGroups()));
        Report.Section groups = GroupListCommand.addGroupSection(report, "groups");
        preview.getMatchingList().forEach(group -> GroupListCommand.addGroupRow(groups, group));
        printReport(report);
        if (preview.getMatchingCount() < preview.getGroups()) {
            printMessage("showing " + preview.getMatchingCount() + " of " + preview.getGroups()
                    + " groups; 'group list --limit=0' with the same --match shows all");
        }
        if (preview.getDisplaced() > 0) {
            printMessage("warning: this would displace an earlier version of " + preview.getDisplaced()
                    + " of these groups from the trash; to keep its metrics, restore it first");
        }
        return finishPreview("nothing was deleted: " + preview.getGroups() + " groups match; --expect="
                + preview.getGroups() + " deletes them");
    }

    private ExitCode deleteGroups(Endpoints endpoints, DeleteGroupsRequest.Builder request) {
        DeleteGroupsReply reply = endpoints.stub().deleteGroups(request.build());
        printReport(new Report().addField("deleted", Cell.of(reply.getGroups())));
        CliMessages.notRestorableWarning(reply.getNotRestorable()).ifPresent(this::printMessage);
        if (reply.getDisplaced() > 0) {
            printMessage("warning: this has displaced an earlier version of " + reply.getDisplaced()
                    + " of these groups from the trash; only a backup has that version now");
        }
        if (reply.getDeletion() != 0) {
            printMessage("to undo this within 24 hours: quorumgate group restore --deletion " + reply.getDeletion());
        }
        if (reply.getGroups() == 0) {
            throw new CliException(ExitCode.NOT_FOUND, "no group matches " + selector);
        }
        return ExitCode.DONE;
    }
}

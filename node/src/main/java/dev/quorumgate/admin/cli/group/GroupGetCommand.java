package dev.quorumgate.admin.cli.group;

import com.google.protobuf.ByteString;
import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.OutputFormat;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.common.text.ControlCharacters;
import dev.quorumgate.proto.admin.GetGroupReply;
import dev.quorumgate.proto.admin.GetGroupRequest;
import dev.quorumgate.proto.admin.GroupPart;
import dev.quorumgate.proto.admin.GroupSummary;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Iterator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code group get}: shows the metrics of one group, and the rules that apply to it. */
@Command(
        name = "get",
        description =
                "Show the metrics of one group, and the rules that apply to it. With -o json or yaml, also show its push times.")
public final class GroupGetCommand extends OnlineCommand {
    @Mixin
    private GroupingKeyOptions group = new GroupingKeyOptions();

    @Override
    protected ExitCode run(Endpoints endpoints) {
        if (group.labels().isEmpty()) {
            throw usage("specify the group with --job JOB, and -g NAME=VALUE for each additional label");
        }
        GetGroupReply reply = read(
                endpoints,
                GetGroupRequest.newBuilder().addAllLabels(group.labels()).build());
        if (format() == OutputFormat.TABLE) {
            out().print(ControlCharacters.escape(reply.getExposition()));
            out().flush();
            describeRules(reply.getSummary());
            return ExitCode.DONE;
        }
        GroupSummary summary = reply.getSummary();
        show(new Report()
                .fact("labels", CliMessages.group(summary.getLabelsList()))
                .fact("push_time", CliMessages.time(summary.getPushNanos()))
                .fact("failure_time", CliMessages.time(summary.getFailureNanos()))
                .fact("failure_reason", Cell.of(summary.getFailureReason()))
                .fact("failure_source", Cell.of(summary.getFailureSource()))
                .fact("families", Cell.of(summary.getFamilies()))
                .fact("series", Cell.of(summary.getSeries()))
                .fact("bytes", Cell.bytes(summary.getBytes()))
                .fact("failing", summary.getFailing().isEmpty() ? Cell.nothing() : Cell.of(summary.getFailing()))
                .fact("aggregated", Cell.of(summary.getAggregated()))
                .fact("expiry_time", CliMessages.time(summary.getExpiryNanos()))
                .fact("rules", Cell.of(List.copyOf(summary.getRulesList())))
                .fact("exposition", Cell.of(reply.getExposition())));
        return ExitCode.DONE;
    }

    /** Prints the group's status and rules to stderr, so that stdout remains a valid push body. */
    private void describeRules(GroupSummary summary) {
        summary.getFailing().lines().findFirst().ifPresent(reason -> say("this group is failing: " + reason));
        summary.getRulesList().forEach(this::say);
        if (summary.getAggregated()) {
            say("this group is aggregated: each push adds to its totals");
        }
        if (summary.getExpiryNanos() != 0) {
            say("without a push, " + (summary.getExpired() ? "its push time expires " : "it expires ")
                    + CliMessages.time(summary.getExpiryNanos()).text());
        }
    }

    private static GetGroupReply read(Endpoints endpoints, GetGroupRequest request) {
        try {
            Iterator<GroupPart> parts = endpoints.stub().streamGroup(request);
            GroupSummary summary = parts.next().getSummary();
            ByteString text = ByteString.EMPTY;
            while (parts.hasNext()) {
                text = text.concat(parts.next().getExposition());
            }
            return GetGroupReply.newBuilder()
                    .setSummary(summary)
                    .setExpositionBytes(text)
                    .build();
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
                throw e;
            }
            return endpoints.stub().getGroup(request); // older nodes lack the streaming RPC
        }
    }
}

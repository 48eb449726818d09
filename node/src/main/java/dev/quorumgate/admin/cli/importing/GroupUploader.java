package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.admin.Label;
import dev.quorumgate.proto.admin.PushReply;
import dev.quorumgate.proto.admin.PushRequest;
import dev.quorumgate.storage.pushgateway.PushgatewayGroup;
import java.util.ArrayList;
import java.util.List;

/** Converts imported Pushgateway groups to pushes, and collects their results. Not thread-safe. */
public final class GroupUploader {
    private final BatchSender sender;
    private final PushRequest requestTemplate;
    private final List<GroupResult> results = new ArrayList<>();

    /** The effect of the import on a group. */
    public enum Result {
        STORED,
        /** The cluster already had the group, with the same metrics and timestamps. */
        UNCHANGED,
        /** The cluster has a newer push to the group, so the group is not changed. */
        PUSHED_SINCE,
        /** The group was deleted from the cluster after the imported push, and stays deleted. */
        DELETED_SINCE,
        REFUSED
    }

    /**
     * The result of importing one group.
     *
     * @param refusal why the cluster rejected the group, or empty if the group was accepted
     * @param totals the import's effect on totals that the cluster had already aggregated
     */
    public record GroupResult(
            GroupingKey key, int families, int series, Result result, String refusal, PushReply.OwnTotals totals) {}

    /**
     * Creates an uploader.
     *
     * @param requestTemplate the fields that all push requests share
     */
    GroupUploader(BatchSender sender, PushRequest requestTemplate) {
        this.sender = sender;
        this.requestTemplate = requestTemplate;
    }

    /** Returns the import results collected so far. */
    public List<GroupResult> results() {
        return results;
    }

    /** Adds a group to the sender's batch. The group has a result once that batch has been sent. */
    public void push(PushgatewayGroup group) {
        PushRequest.Builder request = requestTemplate.toBuilder()
                .addAllLabels(toProtoLabels(group.key()))
                .setContentType(PushgatewayGroup.CONTENT_TYPE)
                .setBody(group.toPushBody())
                // Replace the whole group, to drop any families left by an earlier import or another client.
                .setReplaceGroup(true)
                .setPushedAtNanos(group.pushedAtNanos())
                .setFailedAtNanos(group.failedAtNanos());
        // The callback must not retain the parsed families, which are many times larger than the request.
        GroupingKey key = group.key();
        int families = group.families().size();
        int series = group.seriesCount();
        sender.add(List.of(request.build()), replies -> {
            PushReply reply = replies.get(0);
            results.add(new GroupResult(key, families, series, toResult(reply), reply.getText(), reply.getOwnTotals()));
        });
    }

    /** Records a group as rejected, without sending it. */
    void refuse(PushgatewayGroup group, String reason) {
        results.add(new GroupResult(
                group.key(),
                group.families().size(),
                group.seriesCount(),
                Result.REFUSED,
                reason,
                PushReply.OwnTotals.OWN_TOTALS_NONE));
    }

    static List<Label> toProtoLabels(GroupingKey key) {
        return key.labels().stream()
                .map(label -> Label.newBuilder()
                        .setName(label.name())
                        .setValue(label.value())
                        .build())
                .toList();
    }

    private static Result toResult(PushReply reply) {
        if (reply.getStatus() != BatchSender.STATUS_OK) {
            return Result.REFUSED;
        }
        if (reply.getPushedSince()) {
            return Result.PUSHED_SINCE;
        }
        if (reply.getDeletedSince()) {
            return Result.DELETED_SINCE;
        }
        return reply.getUnchanged() ? Result.UNCHANGED : Result.STORED;
    }
}

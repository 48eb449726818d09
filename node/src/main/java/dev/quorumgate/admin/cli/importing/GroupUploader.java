package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.admin.Label;
import dev.quorumgate.proto.admin.PushReply;
import dev.quorumgate.proto.admin.PushRequest;
import dev.quorumgate.storage.pushgateway.PushgatewayGroup;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Pushes imported Pushgateway groups to the cluster, several at a time. Not thread-safe. */
public final class GroupUploader implements AutoCloseable {
    static final int STATUS_OK = 200;

    /** The gRPC status codes that affect only one group. Any other error would also fail the remaining groups. */
    private static final Set<Status.Code> PER_GROUP_ERRORS =
            Set.of(Status.Code.INVALID_ARGUMENT, Status.Code.FAILED_PRECONDITION);

    /**
     * The gRPC error text for a message that exceeds the node's size limit. The status code is ambiguous, because it
     * also signals overload.
     */
    private static final String TOO_LARGE_MESSAGE = "exceeds maximum size";

    private static final int ATTEMPTS_MAX = 5;
    private static final long RETRY_DELAY_MILLIS = 1000;

    private final Function<PushRequest, PushReply> pushRpc;
    private final PushRequest requestTemplate;
    private final List<GroupResult> results = new ArrayList<>();
    private final CallPipeline<GroupResult> calls = new CallPipeline<>(results::add);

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
     * @param pushRpc performs the push RPC; must be thread-safe
     * @param requestTemplate the fields that all push requests share
     */
    public GroupUploader(Function<PushRequest, PushReply> pushRpc, PushRequest requestTemplate) {
        this.pushRpc = pushRpc;
        this.requestTemplate = requestTemplate;
    }

    /**
     * Starts pushing a group, first blocking while too many pushes are in flight.
     *
     * @throws StatusRuntimeException if an earlier push failed with an error that would also fail the remaining groups
     */
    public void push(PushgatewayGroup group) {
        calls.submit(() -> send(group));
    }

    /**
     * Waits for all pushes to complete.
     *
     * @throws StatusRuntimeException if a push failed with an error that is not specific to its group
     */
    public void awaitAll() {
        calls.awaitAll();
    }

    /** Returns the import results collected so far, in submission order. */
    public List<GroupResult> results() {
        return results;
    }

    @Override
    public void close() {
        calls.close();
    }

    private GroupResult send(PushgatewayGroup group) throws InterruptedException {
        PushRequest.Builder request = requestTemplate.toBuilder()
                .addAllLabels(toProtoLabels(group.key()))
                .setContentType(PushgatewayGroup.CONTENT_TYPE)
                .setBody(group.toPushBody())
                // Replace the whole group, to drop any families left by an earlier import or another client.
                .setReplaceGroup(true)
                .setPushedAtNanos(group.pushedAtNanos())
                .setFailedAtNanos(group.failedAtNanos());
        PushReply reply = pushWithRetry(pushRpc, request.build());
        return new GroupResult(
                group.key(),
                group.families().size(),
                group.seriesCount(),
                toResult(reply),
                reply.getText(),
                reply.getOwnTotals());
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
        if (reply.getStatus() != STATUS_OK) {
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

    /**
     * Sends a push request, and retries while the node reports {@code RESOURCE_EXHAUSTED}. An error that affects only
     * this group is returned as a rejection instead of being thrown.
     */
    static PushReply pushWithRetry(Function<PushRequest, PushReply> pushRpc, PushRequest request)
            throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return pushRpc.apply(request);
            } catch (StatusRuntimeException e) {
                Status.Code code = e.getStatus().getCode();
                String description = String.valueOf(e.getStatus().getDescription());
                if (PER_GROUP_ERRORS.contains(code) || description.contains(TOO_LARGE_MESSAGE)) {
                    return PushReply.newBuilder().setText(description).build();
                }
                if (code != Status.Code.RESOURCE_EXHAUSTED || attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
            Thread.sleep(RETRY_DELAY_MILLIS); // the node is overloaded or out of space
        }
    }
}

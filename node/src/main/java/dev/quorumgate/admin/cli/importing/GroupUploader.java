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
    private static final Set<Status.Code> OF_ONE_GROUP =
            Set.of(Status.Code.INVALID_ARGUMENT, Status.Code.FAILED_PRECONDITION);

    /**
     * The gRPC error text for a message that exceeds the node's size limit. The status code is ambiguous, because it
     * also signals overload.
     */
    private static final String TOO_LARGE = "exceeds maximum size";

    private static final int TRIES = 5;
    private static final long PAUSE_MILLIS = 1000;

    private final Function<PushRequest, PushReply> cluster;
    private final PushRequest options;
    private final List<Pushed> pushed = new ArrayList<>();
    private final CallPipeline<Pushed> calls = new CallPipeline<>(pushed::add);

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
    public record Pushed(
            GroupingKey key, int families, int series, Result result, String refusal, PushReply.OwnTotals totals) {}

    /**
     * Creates an uploader.
     *
     * @param cluster performs the push RPC; must be thread-safe
     * @param options the fields that all push requests share
     */
    public GroupUploader(Function<PushRequest, PushReply> cluster, PushRequest options) {
        this.cluster = cluster;
        this.options = options;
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
    public void finish() {
        calls.finish();
    }

    /** Returns the import results collected so far, in submission order. */
    public List<Pushed> pushed() {
        return pushed;
    }

    @Override
    public void close() {
        calls.close();
    }

    private Pushed send(PushgatewayGroup group) throws InterruptedException {
        PushRequest.Builder request = options.toBuilder()
                .addAllLabels(labels(group.key()))
                .setContentType(PushgatewayGroup.CONTENT_TYPE)
                .setBody(group.body())
                // Replace the whole group, to drop any families left by an earlier import or another client.
                .setReplaceGroup(true)
                .setPushedAtNanos(group.pushedAtNanos())
                .setFailedAtNanos(group.failedAtNanos());
        PushReply reply = reply(cluster, request.build());
        return new Pushed(
                group.key(),
                group.families().size(),
                group.series(),
                resultOf(reply),
                reply.getText(),
                reply.getOwnTotals());
    }

    static List<Label> labels(GroupingKey key) {
        return key.labels().stream()
                .map(label -> Label.newBuilder()
                        .setName(label.name())
                        .setValue(label.value())
                        .build())
                .toList();
    }

    private static Result resultOf(PushReply reply) {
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
    static PushReply reply(Function<PushRequest, PushReply> cluster, PushRequest request) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return cluster.apply(request);
            } catch (StatusRuntimeException e) {
                Status.Code code = e.getStatus().getCode();
                String description = String.valueOf(e.getStatus().getDescription());
                if (OF_ONE_GROUP.contains(code) || description.contains(TOO_LARGE)) {
                    return PushReply.newBuilder().setText(description).build();
                }
                if (code != Status.Code.RESOURCE_EXHAUSTED || attempt == TRIES) {
                    throw e;
                }
            }
            Thread.sleep(PAUSE_MILLIS); // the node is overloaded or out of space
        }
    }
}

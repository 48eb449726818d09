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

/** Pushes groups, several at the same time. Used by one thread. */
public final class GroupUploader implements AutoCloseable {
    static final int STATUS_OK = 200;

    /** Errors that concern a single group. All others would fail the remaining groups as well. */
    private static final Set<Status.Code> OF_ONE_GROUP =
            Set.of(Status.Code.INVALID_ARGUMENT, Status.Code.FAILED_PRECONDITION);

    /**
     * gRPC's text for a message that exceeds the node's limit. The same status code also means that a node is overloaded.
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
        /** The cluster had it with these metrics and times already. */
        UNCHANGED,
        /** It was pushed to the cluster later, and stays as it is. */
        PUSHED_SINCE,
        /** It was deleted from the cluster later, and stays deleted. */
        DELETED_SINCE,
        REFUSED
    }

    /**
     * The result for a group.
     *
     * @param refusal why it was refused; empty if it was not
     * @param totals the effect on counts that were pushed to the cluster
     */
    public record Pushed(
            GroupingKey key, int families, int series, Result result, String refusal, PushReply.OwnTotals totals) {}

    /**
     * A transfer to a cluster.
     *
     * @param cluster pushes a group; called by several threads
     * @param options the fields that all requests share
     */
    public GroupUploader(Function<PushRequest, PushReply> cluster, PushRequest options) {
        this.cluster = cluster;
        this.options = options;
    }

    /**
     * Pushes a group, and waits while too many are in progress.
     *
     * @throws StatusRuntimeException of an earlier group, if it makes no sense to continue
     */
    public void push(PushgatewayGroup group) {
        calls.submit(() -> send(group));
    }

    /** Waits for all groups; throws like {@link #push}. */
    public void finish() {
        calls.finish();
    }

    /** The results so far, in the order of the groups. */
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
                // The group as the old gateway has it, without families that an earlier import or another client has
                // left in the cluster.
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

    /** The response of the cluster. An error that concerns this group alone is returned as a refusal. */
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
            Thread.sleep(PAUSE_MILLIS); // it is overloaded or has no space
        }
    }
}

package dev.quorumgate.cluster.model;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.GroupingKey;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The latest push to a group that a node rejected with a given HTTP status. Long strings are truncated.
 *
 * @param node the name of the rejecting node
 * @param source the client's address
 * @param request the HTTP method and path
 * @param key the grouping key, which may have invalid label names, or empty if the job is unknown
 * @param isKeyPartial true if the key may lack labels, because the path is malformed or the key is very long
 * @param reason the error sent to the client, which includes the offending line of a malformed text body
 * @param count the number of pushes to the group that were rejected with this status
 */
public record RefusedPush(
        Instant time,
        String node,
        String source,
        String request,
        Optional<GroupingKey> key,
        boolean isKeyPartial,
        int status,
        Reason reason,
        long count) {
    private static final int REQUEST_LENGTH_MAX = 300;
    private static final int REASON_LENGTH_MAX = 1000;
    private static final int KEY_BYTES_MAX = 1000;

    public RefusedPush {
        request = Utf16.truncate(request, REQUEST_LENGTH_MAX);
        reason = reason.truncate(REASON_LENGTH_MAX);
        if (key.isPresent() && key.get().encoded().length > KEY_BYTES_MAX) {
            key = Optional.of(GroupingKey.ofJob(key.get().job())).filter(job -> job.encoded().length <= KEY_BYTES_MAX);
            isKeyPartial = true;
        }
    }

    /** Returns whether the key identifies the group. Otherwise, only the request does. */
    public boolean hasCompleteKey() {
        return key.isPresent() && !isKeyPartial;
    }

    /** Returns the grouping key with the given labels, or empty if the labels are invalid. */
    public static Optional<GroupingKey> toGroupingKey(Map<String, String> labels) {
        try {
            return Optional.of(GroupingKey.of(labels));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Returns the job name, or an empty string if the job is unknown. */
    public String job() {
        return key.map(GroupingKey::job).orElse("");
    }

    /** Returns the client's address without the port. */
    public String sourceHost() {
        return source.substring(0, Math.max(0, source.lastIndexOf(':')));
    }

    /**
     * Returns whether the push was definitely not stored. After a 503 or 504, it may have been stored anyway, or
     * retried on another node by a load balancer.
     */
    public boolean isDefinitelyRejected() {
        return status != 503 && status != 504;
    }

    public RefusedPush withCount(long total) {
        return new RefusedPush(time, node, source, request, key, isKeyPartial, status, reason, total);
    }

    static RefusedPush fromProto(dev.quorumgate.proto.admin.RefusedPush message) {
        return new RefusedPush(
                Instant.ofEpochSecond(0, message.getTimeNanos()),
                message.getNode(),
                message.getSource(),
                message.getRequest(),
                toGroupingKey(message.getLabelsMap()),
                message.getLabelsPartial(),
                message.getStatus(),
                Reason.fromMessage(message.getReason(), message.getTypedReason()),
                message.getCount());
    }

    public dev.quorumgate.proto.admin.RefusedPush toProto() {
        return dev.quorumgate.proto.admin.RefusedPush.newBuilder()
                .setTimeNanos(ChronoUnit.NANOS.between(Instant.EPOCH, time))
                .setNode(node)
                .setSource(source)
                .setRequest(request)
                .putAllLabels(key.isPresent() ? key.get().asMap() : Map.of())
                .setLabelsPartial(isKeyPartial)
                .setStatus(status)
                .setReason(reason.text())
                .setTypedReason(reason.storedIfTyped())
                .setCount(count)
                .build();
    }

    /** Returns the first item of the client address that has the most, so that a scanner evicts its own. */
    public static <T> T findFirstOfBusiestHost(List<T> items, Function<T, RefusedPush> pushOf) {
        Map<String, List<T>> byHost = items.stream()
                .collect(Collectors.groupingBy(
                        item -> pushOf.apply(item).sourceHost(), LinkedHashMap::new, Collectors.toList()));
        return Collections.max(byHost.values(), Comparator.comparingInt(List::size))
                .get(0);
    }
}

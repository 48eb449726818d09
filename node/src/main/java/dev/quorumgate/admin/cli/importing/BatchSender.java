package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.gateway.push.PushBatchLimits;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.proto.admin.PushBatchReply;
import dev.quorumgate.proto.admin.PushBatchRequest;
import dev.quorumgate.proto.admin.PushReply;
import dev.quorumgate.proto.admin.PushRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends groups to the cluster in batches, and delivers each group's replies in the order in which the groups were
 * added. Only one batch exists at a time, so the CLI and the node hold at most {@link PushBatchLimits#BYTES_MAX}, or
 * one larger group.
 *
 * <p>A group has one or more parts, which are pushes. A part is sent only after the previous part has been accepted.
 * Not thread-safe.
 */
final class BatchSender {
    static final int STATUS_OK = 200;

    /** The size of the first batch, which a node that has not warmed up must also store within the timeout. */
    private static final int GROUPS_MIN = 8;

    /**
     * The gRPC error text for a message that exceeds the node's size limit. The status code is ambiguous, because it
     * also signals overload.
     */
    private static final String TOO_LARGE_MESSAGE = "exceeds maximum size";

    private static final int ATTEMPTS_MAX = 5;
    private static final long RETRY_DELAY_MILLIS = 1000;

    private final Function<PushBatchRequest, PushBatchReply> rpc;
    private final boolean isDryRun;
    private final Duration timeout;
    private final List<PendingGroup> batch = new ArrayList<>();
    private long batchBytes;
    private int groupsMax = GROUPS_MIN;

    /** A group in the batch, with the final replies to the parts that have been sent. */
    private record PendingGroup(List<PushRequest> parts, List<PushReply> replies, Consumer<List<PushReply>> onDone) {
        boolean isDone() {
            return replies.size() == parts.size()
                    || (!replies.isEmpty() && replies.get(replies.size() - 1).getStatus() != STATUS_OK);
        }

        PushRequest nextPart() {
            return parts.get(replies.size());
        }
    }

    /**
     * Creates a sender.
     *
     * @param timeout the timeout that {@code rpc} applies to each call
     */
    BatchSender(Function<PushBatchRequest, PushBatchReply> rpc, boolean isDryRun, Duration timeout) {
        this.rpc = rpc;
        this.isDryRun = isDryRun;
        this.timeout = timeout;
    }

    /**
     * Adds a group to the batch, and sends the batch if it is full.
     *
     * @param onDone receives a reply for each part, up to the first rejected part
     * @throws StatusRuntimeException as {@link #flush}
     */
    void add(List<PushRequest> parts, Consumer<List<PushReply>> onDone) {
        List<PushRequest> requests = parts.stream()
                .map(part -> part.toBuilder().setDryRun(isDryRun).build())
                .toList();
        long bytes = requests.stream().mapToLong(PushRequest::getSerializedSize).sum();
        if (!PushBatchLimits.allows(batch.size() + 1, batchBytes + bytes)) {
            flush();
        }
        batch.add(new PendingGroup(requests, new ArrayList<>(), onDone));
        batchBytes += bytes;
        if (batch.size() >= groupsMax || batchBytes >= PushBatchLimits.BYTES_MAX) {
            flush();
        }
    }

    /**
     * Sends the groups that have been added, and delivers their replies.
     *
     * @throws StatusRuntimeException for an error that would also fail the remaining groups
     */
    void flush() {
        try {
            while (!batch.stream().allMatch(PendingGroup::isDone)) {
                sendWithRetries(batch.stream().filter(group -> !group.isDone()).toList());
            }
        } finally {
            // The report of an aborted import must include the groups that were stored.
            batch.stream()
                    .filter(PendingGroup::isDone)
                    .forEach(group -> group.onDone().accept(group.replies()));
            batch.clear();
            batchBytes = 0;
        }
    }

    /**
     * Sends the next part of each group, and retries while the node is overloaded or out of space. A part that has been
     * stored is not sent again, because it would then be reported as unchanged.
     */
    private void sendWithRetries(List<PendingGroup> groups) {
        List<PendingGroup> unanswered = new ArrayList<>(groups);
        for (int attempt = 1; ; attempt++) {
            try {
                send(unanswered);
                return;
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() != Status.Code.RESOURCE_EXHAUSTED || attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
            try {
                Thread.sleep(RETRY_DELAY_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CompletionException(e);
            }
        }
    }

    /** Makes one call. If it throws, {@code unanswered} keeps only the groups whose part must be sent again. */
    private void send(List<PendingGroup> unanswered) {
        List<PendingGroup> sent = List.copyOf(unanswered);
        List<PushReply> replies = call(sent.stream().map(PendingGroup::nextPart).toList());
        unanswered.clear();
        String shortage = "";
        for (int i = 0; i < sent.size(); i++) {
            PushReply reply = replies.get(i);
            if (reply.getStatus() == RefusalReason.NO_SPACE.status()) {
                unanswered.add(sent.get(i));
                shortage = reply.getText();
            } else {
                sent.get(i).replies().add(reply);
            }
        }
        if (!unanswered.isEmpty()) {
            throw Status.RESOURCE_EXHAUSTED.withDescription(shortage).asRuntimeException();
        }
    }

    private List<PushReply> call(List<PushRequest> pushes) {
        long startNanos = System.nanoTime();
        try {
            PushBatchReply reply =
                    rpc.apply(PushBatchRequest.newBuilder().addAllPushes(pushes).build());
            adaptBatchSize(pushes.size(), Duration.ofNanos(System.nanoTime() - startNanos));
            return reply.getRepliesList();
        } catch (StatusRuntimeException e) {
            String description = String.valueOf(e.getStatus().getDescription());
            if (pushes.size() == 1 && description.contains(TOO_LARGE_MESSAGE)) {
                return List.of(PushReply.newBuilder().setText(description).build());
            }
            throw e;
        }
    }

    /** Keeps calls well below the timeout, however slow the cluster is. */
    private void adaptBatchSize(int pushes, Duration elapsed) {
        groupsMax = elapsed.compareTo(timeout.dividedBy(4)) > 0
                ? Math.max(GROUPS_MIN, pushes / 2)
                : Math.min(PushBatchLimits.PUSHES_MAX, Math.max(groupsMax, 2 * pushes));
    }
}

package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.cluster.recovery.BackupFile;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.admin.PushReply;
import dev.quorumgate.proto.admin.PushRequest;
import dev.quorumgate.state.command.GroupBackupState.SavedSender;
import dev.quorumgate.state.command.Hint.BackupEffect;
import dev.quorumgate.state.senders.Sender;
import dev.quorumgate.state.senders.Senders;
import dev.quorumgate.storage.codec.GroupBackupStateCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Sends the last values of OTLP processes from another cluster's backup. They must arrive before their totals, or a
 * running process's next export would add its cumulative values again. A backup knows only the partition of a sender's
 * job, so the rare jobs that share one are treated alike. Single-use.
 */
final class SenderUploader {
    private static final long BUFFERED_BYTES_MAX = GroupSplitter.CHUNK_BYTES;

    private final BatchSender cluster;
    private final long savedAtNanos;

    /** The key of a selected job in each partition, to which the requests are addressed. */
    private final Map<Integer, GroupingKey> keys = new HashMap<>();

    private final Map<Integer, List<Sender>> buffered = new HashMap<>();
    private final Set<Integer> overlapping = new HashSet<>();
    private final Map<Integer, String> errors = new HashMap<>();
    private long bufferedBytes;

    SenderUploader(BatchSender cluster, long savedAtNanos) {
        this.cluster = cluster;
        this.savedAtNanos = savedAtNanos;
    }

    /** Sends the senders of the given jobs, and waits for the replies. */
    void upload(Path file, Set<String> jobs) throws IOException {
        jobs.forEach(job -> keys.put(Senders.partitionOf(job), GroupingKey.ofJob(job)));
        BackupFile.readSenders(file, sender -> {
            if (sender.hasStreams() && keys.containsKey(sender.partition())) {
                buffered.computeIfAbsent(sender.partition(), any -> new ArrayList<>())
                        .add(sender);
                bufferedBytes += sender.bytes();
                if (bufferedBytes >= BUFFERED_BYTES_MAX) {
                    sendBuffered();
                }
            }
        });
        sendBuffered();
        cluster.flush();
    }

    /** Returns whether the cluster has counted a process of the job in full, which the backup includes too. */
    boolean overlaps(String job) {
        return overlapping.contains(Senders.partitionOf(job));
    }

    /** Returns why the cluster rejected senders of the job, whose totals must then not be imported. */
    Optional<String> findError(String job) {
        return Optional.ofNullable(errors.get(Senders.partitionOf(job)));
    }

    private void sendBuffered() {
        buffered.forEach((partition, senders) -> cluster.add(
                List.of(toRequest(Objects.requireNonNull(keys.get(partition)), savedAtNanos, senders)),
                replies -> record(partition, replies.get(0))));
        buffered.clear();
        bufferedBytes = 0;
    }

    static PushRequest toRequest(GroupingKey key, long savedAtNanos, List<Sender> senders) {
        List<SavedSender> saved = senders.stream()
                .map(row -> new SavedSender(
                        row.id(),
                        row.startNanos(),
                        row.seenNanos(),
                        row.mayHaveBeenEvicted(),
                        row.values().toMap()))
                .toList();
        return PushRequest.newBuilder()
                .addAllLabels(GroupUploader.toProtoLabels(key))
                .setSavedGroup(
                        GroupBackupStateCodec.encodeSenders(savedAtNanos, saved).toByteString())
                .build();
    }

    private void record(int partition, PushReply reply) {
        if (reply.getStatus() != BatchSender.STATUS_OK) {
            errors.put(partition, reply.getText());
        } else if (reply.getBackupEffectsList().contains(BackupEffect.SENDERS_OVERLAP.name())) {
            overlapping.add(partition);
        }
    }
}

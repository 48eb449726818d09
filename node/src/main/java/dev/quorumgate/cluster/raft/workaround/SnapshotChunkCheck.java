package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.raft.ratis.PrivateField;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Keeps a snapshot from the leader from breaking a follower. The leader retries a rejected transfer. Relies on
 * {@link AppendOrder} to keep the log unchanged until Ratis has handled the chunk.
 *
 * <ul>
 *   <li>An installation drops the log writer's queue (RATIS-2902), so the last chunk is rejected unless the log is
 *       on disk.
 *   <li>An installation keeps the entries after the snapshot, but makes the log writer continue before them, and the
 *       next entry stops the server. A log with the snapshot's last entry needs no snapshot, so that entry is marked as
 *       committed. Ratis then responds that it has the snapshot already.
 *   <li>After a chunk that is out of sequence, as follows any failed chunk, Ratis leaves its election timer suspended.
 *       If this follower has the longest log when the leader fails, no leader is elected.
 * </ul>
 */
final class SnapshotChunkCheck extends RequestFilter {
    private final Supplier<Optional<RaftServer.Division>> server;
    private final LongSupplier flushIndex;

    SnapshotChunkCheck(Supplier<Optional<RaftServer.Division>> server, LongSupplier flushIndex) {
        this.server = server;
        this.flushIndex = flushIndex;
    }

    @Override
    Status check(Object request) {
        return request instanceof InstallSnapshotRequestProto install
                ? server.get()
                        .map(division -> checkChunk(division, install.getSnapshotChunk()))
                        .orElse(Status.UNAVAILABLE.withDescription("this member is not running"))
                : Status.OK;
    }

    private Status checkChunk(RaftServer.Division division, SnapshotChunkProto chunk) {
        AtomicInteger nextChunk = (AtomicInteger)
                PrivateField.get(PrivateField.get(division, "snapshotInstallationHandler"), "nextChunkIndex");
        if (chunk.getRequestIndex() != 0 && chunk.getRequestIndex() != nextChunk.get()) {
            return Status.ABORTED.withDescription("snapshot chunk " + chunk.getRequestIndex() + " is out of sequence");
        }
        RaftLog log = division.getRaftLog();
        TermIndex lastEntry = log.getLastEntryTermIndex();
        if (lastEntry != null && lastEntry.getIndex() > flushIndex.getAsLong()) {
            // The writer usually finishes during the transfer, and the leader takes 8 s to notice an earlier rejection.
            return chunk.getDone()
                    ? Status.UNAVAILABLE.withDescription("this member is still writing its log")
                    : Status.OK;
        }
        TermIndex snapshot = TermIndex.valueOf(chunk.getTermIndex());
        if (log.contains(snapshot)) {
            log.updateCommitIndex(snapshot.getIndex(), snapshot.getTerm(), false);
        }
        return Status.OK;
    }
}

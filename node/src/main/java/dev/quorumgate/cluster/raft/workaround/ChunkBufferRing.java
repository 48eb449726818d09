package dev.quorumgate.cluster.raft.workaround;

import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Bounds the memory of one snapshot transfer. Ratis 3.3.0 never cancels the timer of a request, which therefore retains
 * an acknowledged chunk until its timeout. On a fast network, that is the whole snapshot. The requests of a transfer
 * share a few buffers instead. Not thread-safe.
 */
final class ChunkBufferRing {
    private final byte[][] buffers;
    private int next;

    /**
     * Creates a ring whose buffers are reused only after their chunks have been acknowledged.
     *
     * @param unacknowledgedMax the number of chunks in flight; Ratis reads one more before it waits for a reply
     */
    ChunkBufferRing(int unacknowledgedMax) {
        buffers = new byte[unacknowledgedMax + 1][0];
    }

    /** Returns an equal request whose data is in the next buffer. */
    InstallSnapshotRequestProto moveData(InstallSnapshotRequestProto request) {
        InstallSnapshotRequestProto.Builder copy = request.toBuilder();
        FileChunkProto.Builder chunk = copy.getSnapshotChunkBuilder().getFileChunksBuilder(0);
        ByteString data = chunk.getData();
        if (buffers[next].length < data.size()) {
            buffers[next] = new byte[data.size()];
        }
        data.copyTo(buffers[next], 0);
        chunk.setData(UnsafeByteOperations.unsafeWrap(buffers[next], 0, data.size()));
        next = (next + 1) % buffers.length;
        return copy.build();
    }
}

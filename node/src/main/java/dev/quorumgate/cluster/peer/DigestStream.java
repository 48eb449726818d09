package dev.quorumgate.cluster.peer;

import com.google.protobuf.ByteString;
import dev.quorumgate.cluster.model.GroupDigest;
import dev.quorumgate.common.grpc.FlowControlledStream;
import dev.quorumgate.proto.peer.DigestsReply;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;

/** Streams group hashes between nodes, in batches and with backpressure. */
final class DigestStream {
    private static final int GROUPS_PER_MESSAGE = 1000;

    private DigestStream() {}

    static void send(Iterator<GroupDigest> digests, FlowControlledStream<DigestsReply> out) {
        try {
            while (digests.hasNext()) {
                DigestsReply.Builder batch = DigestsReply.newBuilder();
                while (digests.hasNext() && batch.getGroupsCount() < GROUPS_PER_MESSAGE) {
                    GroupDigest digest = digests.next();
                    batch.addGroupsBuilder()
                            .setKey(ByteString.copyFrom(digest.key()))
                            .setHash(digest.hash());
                }
                out.send(batch.build());
            }
            out.complete();
        } catch (FlowControlledStream.CallAbandonedException e) {
            out.failWithDeadlineExceeded();
        } catch (InterruptedException e) {
            out.fail(Status.UNAVAILABLE.withDescription("this node is stopping").asRuntimeException());
            Thread.currentThread().interrupt();
        }
    }

    static Iterator<GroupDigest> receive(Iterator<DigestsReply> batches) {
        return new Iterator<>() {
            private Iterator<DigestsReply.Group> batch =
                    List.<DigestsReply.Group>of().iterator();

            @Override
            public boolean hasNext() {
                try {
                    while (!batch.hasNext() && batches.hasNext()) {
                        batch = batches.next().getGroupsList().iterator();
                    }
                    return batch.hasNext();
                } catch (StatusRuntimeException e) {
                    throw new UncheckedIOException(new IOException(
                            "the connection broke while group hashes were being sent: " + e.getMessage(), e));
                }
            }

            @Override
            public GroupDigest next() {
                DigestsReply.Group group = batch.next();
                return new GroupDigest(group.getKey().toByteArray(), group.getHash());
            }
        };
    }
}

package dev.quorumgate.cluster.raft.workaround;

import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** A fake gRPC server call for the Raft port that records its responses and closing status. */
final class RecordingCall<Q, A> extends ServerCall<Q, A> {
    final List<A> responses = new ArrayList<>();
    final List<Status> closeStatuses = new ArrayList<>();

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(A message) {
        responses.add(message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        closeStatuses.add(status);
    }

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        throw new UnsupportedOperationException("not asked for");
    }
}

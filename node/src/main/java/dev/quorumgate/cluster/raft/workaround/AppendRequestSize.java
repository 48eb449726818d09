package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.raft.ratis.PrivateField;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.raftlog.RaftLog.EntryWithData;
import org.apache.ratis.util.DataQueue;

/**
 * Keeps the requests of a leader small. Ratis has one limit for the size of an entry and for the size of a request. So a member that catches
 * up would get several requests of 16 MiB at a time, which is more than a small heap holds.
 *
 * <p>This is the gRPC transport of Ratis, with another buffer in its senders. Ratis creates it by its name.
 */
public final class AppendRequestSize implements RpcType {
    /** A request with a single entry may be larger. */
    static final int BYTES_MAX = 128 << 10;

    /** Makes a server with these properties use this transport. */
    public static RaftProperties limitedIn(RaftProperties properties) {
        RaftConfigKeys.Rpc.setType(properties, new AppendRequestSize());
        return properties;
    }

    @Override
    public String name() {
        return AppendRequestSize.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new GrpcFactory(parameters) {
            @Override
            public LogAppender newLogAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
                LogAppender sender = super.newLogAppender(server, state, follower);
                PrivateField.set(
                        LogAppenderBase.class,
                        sender,
                        "buffer",
                        new Buffer(server.getRaftServer().getProperties()));
                return sender;
            }
        };
    }

    /** Collects the entries of one request. */
    static final class Buffer extends DataQueue<EntryWithData> {
        Buffer(RaftProperties properties) {
            super(
                    "entries of a request",
                    RaftServerConfigKeys.Log.Appender.bufferByteLimit(properties),
                    RaftServerConfigKeys.Log.Appender.bufferElementLimit(properties),
                    EntryWithData::getSerializedSize);
        }

        @Override
        public boolean offer(EntryWithData entry) {
            return (isEmpty() || getNumBytes() + entry.getSerializedSize() <= BYTES_MAX) && super.offer(entry);
        }
    }
}

package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Makes a member diverge, as a bug or faulty memory might: its Raft log gets another value under a valid checksum.
 */
public final class WrongValue {
    public static final double VALUE = 1234567;
    public static final String RIGHT_SAMPLE = "m{instance=\"\",job=\"a\"} 1.234567e+06\n";
    public static final String WRONG_SAMPLE = "m{instance=\"\",job=\"a\"} 1.234568e+06\n";

    private WrongValue() {}

    /** Pushes the right value, and waits until all members have it. */
    public static void pushRightValue(TestCluster cluster) throws IOException, InterruptedException {
        assertThat(cluster.leader()
                        .gateway()
                        .push("/job/a", "m " + VALUE + "\n")
                        .status())
                .isEqualTo(200);
        cluster.awaitEqualStates();
    }

    /** Restarts a member with the wrong value. The push of the right value must be its last log entry. */
    public static void restartWithWrongValue(TestRun run, ClusterNode node) throws IOException, InterruptedException {
        run.expectDivergence();
        node.kill();
        Path segment = FileCorruption.findNewestFile(node.storage().resolve("raft"), "log_inprogress_.*");
        Files.write(segment, LogSegment.withLastEntry(Files.readAllBytes(segment), WrongValue::withIncrementedValue));
        node.start();
    }

    private static LogEntryProto withIncrementedValue(LogEntryProto entry) {
        StateMachineLogEntryProto command = entry.getStateMachineLogEntry();
        byte[] data = command.getLogData().toByteArray();
        ByteBuffer values = ByteBuffer.wrap(data).order(ByteOrder.LITTLE_ENDIAN);
        int offset = 0;
        while (values.getDouble(offset) != VALUE) {
            offset++;
        }
        values.putDouble(offset, VALUE + 1);
        return entry.toBuilder()
                .setStateMachineLogEntry(command.toBuilder().setLogData(ByteString.copyFrom(data)))
                .build();
    }
}

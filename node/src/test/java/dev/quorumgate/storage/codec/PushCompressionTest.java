package dev.quorumgate.storage.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Command;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a large push is compressed in the Raft log and decodes unchanged. */
class PushCompressionTest {
    private static final Command.Push PUSH = (Command.Push) TestRules.put(
            GroupingKey.ofJob("flink"),
            IntStream.range(0, 4000)
                    .mapToObj(i -> "m%d{attempt=\"%s\",subtask=\"%d\"} %d\n"
                            .formatted(i / 1000, "245c40685bb8e4fd".repeat(10), i, i))
                    .collect(Collectors.joining()));

    static List<Command> commands() {
        return List.of(
                PUSH,
                new Command.Request(PUSH, List.of("etl"), Optional.empty()),
                new Command.PushGroups(List.of(PUSH, PUSH)));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void compressesLargeCommandAndRecordsUncompressedSize(Command command) throws IOException {
        EncodedCommand uncompressed = CommandCodec.encode(command);

        byte[] entry = CommandCodec.encode(List.of(CommandCodec.encode(command, 1000)));

        assertThat(entry.length).isLessThan(uncompressed.size() / 10);
        assertThat(CommandCodec.readUncompressedSize(Arrays.copyOf(entry, CommandCodec.PREFIX_BYTES)))
                .isEqualTo(uncompressed.size());
        assertThat(CommandCodec.decode(1, ByteBuffer.wrap(entry)).commands()).containsExactly(command);
    }

    @Test
    void leavesCommandWithinThresholdUncompressed() {
        EncodedCommand uncompressed = CommandCodec.encode(PUSH);

        assertThat(CommandCodec.encode(PUSH, uncompressed.size())).isEqualTo(uncompressed);
        assertThat(CommandCodec.readUncompressedSize(CommandCodec.encode(List.of(uncompressed))))
                .isZero();
    }

    @Test
    void rejectsTruncatedCompressedFamilies() throws IOException {
        ByteString compressed = dev.quorumgate.proto.log.Command.parseFrom(
                        CommandCodec.encode(PUSH, 0).bytes())
                .getPush()
                .getPackedFamilies();

        assertThatThrownBy(() -> PushCompression.decompress(compressed.substring(0, compressed.size() / 2)))
                .isInstanceOf(IOException.class);
    }
}

package dev.quorumgate.storage.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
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
    void aPackedCommandIsSmallAndStatesItsSize(Command command) throws IOException {
        EncodedCommand plain = CommandCodec.encode(command);

        byte[] entry = CommandCodec.encode(List.of(CommandCodec.encode(command, 1000)));

        assertThat(entry.length).isLessThan(plain.size() / 10);
        assertThat(CommandCodec.formatOf(entry)).isEqualTo(LogFormat.CHECKS);
        assertThat(CommandCodec.unpackedBytes(Arrays.copyOf(entry, CommandCodec.HEAD_BYTES)))
                .isEqualTo(plain.size());
        assertThat(CommandCodec.decode(1, ByteBuffer.wrap(entry)).commands()).containsExactly(command);
    }

    @Test
    void aCommandWithinTheSizeStaysReadableForOlderMembers() {
        EncodedCommand plain = CommandCodec.encode(PUSH);

        assertThat(CommandCodec.encode(PUSH, plain.size())).isEqualTo(plain);
        assertThat(CommandCodec.unpackedBytes(CommandCodec.encode(List.of(plain))))
                .isZero();
    }

    @Test
    void familiesThatAreCutOffAreRefused() throws IOException {
        ByteString packed = dev.quorumgate.proto.log.Command.parseFrom(
                        CommandCodec.encode(PUSH, 0).bytes())
                .getPush()
                .getPackedFamilies();

        assertThatThrownBy(() -> PushCompression.unpack(packed.substring(0, packed.size() / 2)))
                .isInstanceOf(IOException.class);
    }
}

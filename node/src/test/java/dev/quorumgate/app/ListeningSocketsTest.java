package dev.quorumgate.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.config.ListenAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: the kernel's socket tables are parsed correctly, and only other users' listening sockets count as address
 * conflicts.
 */
@EnabledOnOs(OS.LINUX)
class ListeningSocketsTest {
    private static final Path SELF = Path.of("/proc/self");

    @TempDir
    private Path process;

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, 127.0.0.1, true",
        "127.0.0.1, '', true",
        "0.0.0.0, 127.0.0.2, true",
        "127.0.0.1, 127.0.0.2, false"
    })
    void onlyListenerOfAnotherUserBlocksAddress(String bound, String requested, boolean blocks) throws IOException {
        Files.writeString(process.resolve("status"), "Name:\tjava\nUid:\t54321\t54321\n");
        Files.createSymbolicLink(process.resolve("net"), SELF.resolve("net"));
        try (ServerSocketChannel channel =
                ServerSocketChannel.open(StandardProtocolFamily.INET).bind(new InetSocketAddress(bound, 0))) {
            ListenAddress address =
                    new ListenAddress(requested, channel.socket().getLocalPort());

            assertThat(ListeningSockets.read(process).orElseThrow().mayConflictWith(address))
                    .isEqualTo(blocks);
            assertThat(ListeningSockets.read(SELF).orElseThrow().mayConflictWith(address))
                    .isFalse();
        }
    }

    @Test
    void connectionsAndCurrentNodeAddressDoNotConflict() throws IOException {
        Files.writeString(process.resolve("status"), "Uid:\t999\t999\n");
        Files.writeString(Files.createDirectory(process.resolve("net")).resolve("tcp6"), """
                   0: 00000000000000000000000000000000:2383 0:0000 0A 0:0 00:0 0     0  0 11
                   1: 0000000000000000FFFF00000100007F:2383 0:0000 0A 0:0 00:0 0   999  0 12
                   2: 0000000000000000FFFF00000100007F:2384 0:8000 06 0:0 00:0 0     0  0 0
                """);

        ListeningSockets sockets = ListeningSockets.read(process).orElseThrow();

        assertThat(sockets.mayConflictWith(new ListenAddress("127.0.0.1", 9091)))
                .isFalse();
        assertThat(sockets.mayConflictWith(new ListenAddress("", 9091))).isTrue();
        assertThat(sockets.mayConflictWith(new ListenAddress("", 9092))).isFalse();
    }

    @Test
    void returnsEmptyForExitedProcess() {
        assertThat(ListeningSockets.read(process)).isEmpty();
    }
}

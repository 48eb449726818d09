package dev.quorumgate.admin.cli.base;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.admin.cli.Cli;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: even a command that may run for hours times out promptly when connecting to a frozen node. An invalid port
 * is reported, and does not prevent attempts on other endpoints.
 *
 * <p>Method: connect to a port that never responds.
 */
class EndpointsTest {
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @ParameterizedTest
    @ValueSource(strings = {"backup save FILE", "member add n4=127.0.0.1:1:2 --wait=1h"})
    void connectingToFrozenNodeTimesOut(String command, @TempDir Path directory) throws Exception {
        try (ServerSocket frozen = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            List<String> arguments = new ArrayList<>(
                    List.of(command.replace("FILE", directory.resolve("backup").toString())
                            .split(" ")));
            arguments.addAll(List.of("--timeout=200ms", "--endpoints=127.0.0.1:" + frozen.getLocalPort()));
            StringWriter out = new StringWriter();

            int code = Cli.run(arguments, new PrintWriter(out), new PrintWriter(out));

            assertThat(out.toString()).contains("no connection within");
            assertThat(code).isEqualTo(ExitCode.UNREACHABLE.number());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:65536", "127.0.0.1:99999999999999999999"})
    void reportsPortOutOfRangeAndTriesOtherEndpoints(String invalid) throws Exception {
        try (ServerSocket frozen = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            String valid = "127.0.0.1:" + frozen.getLocalPort();
            StringWriter out = new StringWriter();

            int code = Cli.run(
                    List.of(
                            "member",
                            "add",
                            "n4=127.0.0.1:1:2",
                            "--wait=1h",
                            "--timeout=200ms",
                            "--endpoints=" + invalid + "," + valid),
                    new PrintWriter(out),
                    new PrintWriter(out));

            assertThat(out.toString())
                    .contains(invalid + ": the port must be at most 65535", valid + ": no connection within");
            assertThat(code).isEqualTo(ExitCode.UNREACHABLE.number());
        }
    }
}

package dev.quorumgate.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Runs {@code curl} and {@code openssl} as TLS clients of a {@link TestServer}. */
public final class Curl {
    /**
     * The exit code and output of a client process. If curl received a response, the output is the body, followed by
     * the status code and the HTTP version.
     */
    public record Result(int exitCode, String output) {}

    private Curl() {}

    public static Result get(TestServer server, String path, String... options) {
        return request(server, path, options);
    }

    /** Sends a request with curl, trusting only the test CA. */
    public static Result request(TestServer server, String path, String... options) {
        List<String> command = new ArrayList<>(List.of(
                "curl",
                "-s",
                "--cacert",
                TestCertificates.certificate("ca").toString(),
                "-w",
                " %{http_code} %{http_version}"));
        command.addAll(Arrays.asList(options));
        command.add("https://localhost:" + server.port() + path);
        return run(command);
    }

    /**
     * Returns true if a TLS handshake succeeds with the given {@code openssl s_client} options, and false if the server
     * rejects it with an alert. Any other error, such as an option that OpenSSL does not support, fails the test.
     */
    public static boolean canHandshake(int port, String options) {
        Result result = runOpensslClient(port, "-alpn h2 " + options);
        if (result.exitCode() != 0) {
            assertThat(result.output()).contains("SSL alert number");
        }
        return result.exitCode() == 0;
    }

    /** Returns the output of {@code openssl s_client} for a handshake with the given options. */
    public static String handshakeOutput(int port, String options) {
        return runOpensslClient(port, options).output();
    }

    /**
     * Returns the {@code openssl} handshake output, with the server certificate's subject normalized to the form
     * {@code CN=name}.
     */
    public static String describeCertificate(TestServer server) {
        return runOpensslClient(server.port(), "").output().replace(" = ", "=");
    }

    private static Result runOpensslClient(int port, String options) {
        return run(List.of(
                "bash",
                "-c",
                "openssl s_client -connect localhost:" + port + " -CAfile " + TestCertificates.certificate("ca")
                        + " -verify_return_error " + options + " </dev/null"));
    }

    private static Result run(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Result(process.waitFor(), output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}

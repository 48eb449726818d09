package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.HttpRequests;
import dev.quorumgate.admin.cli.base.JvmProxy;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import javax.net.ssl.SSLException;

/** An HTTP client for the Pushgateway being imported. Not thread-safe. */
final class PushgatewayClient {
    private static final int OK = 200;
    private static final int UNAUTHORIZED = 401;
    private static final int FORBIDDEN = 403;
    private static final int EXCERPT_BYTES_MAX = 300;

    private final SourceAddress address;
    private final Duration timeout;
    private final HttpClient client;

    /**
     * Creates a client.
     *
     * @param timeout the timeout for connecting, for the response headers, and for each read of the body
     */
    PushgatewayClient(SourceAddress address, Duration timeout) {
        this.address = address;
        this.timeout = timeout;
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                // a redirect would send the password to another server
                .followRedirects(HttpClient.Redirect.NEVER)
                .connectTimeout(timeout);
        address.tls().ifPresent(builder::sslContext);
        client = builder.build();
    }

    /**
     * Sends a GET request and returns the response body.
     *
     * @throws CliException if the request fails or the status is not 200
     */
    InputStream get(String path) throws InterruptedException {
        HttpResponse<InputStream> response = send(path, "*/*");
        int status = response.statusCode();
        if (status == OK) {
            return new ReadTimeoutInputStream(response.body(), timeout);
        }
        String message =
                address + path + " returns " + status + readErrorExcerpt(response) + formatProxyHint(response.uri());
        if (status == UNAUTHORIZED || status == FORBIDDEN) {
            throw new CliException(ExitCode.AUTHENTICATION, message + "\nare --user and --password-file correct?");
        }
        throw new CliException(ExitCode.FAILED, message + "\nis " + address + " the URL of a Pushgateway?");
    }

    /** Sends a GET request and returns the response, whatever its status. */
    HttpResponse<InputStream> send(String path, String accept) throws InterruptedException {
        HttpRequest.Builder request = newRequest(path).timeout(timeout).header("Accept", accept);
        address.authorization().ifPresent(value -> request.header("Authorization", value));
        String proxyHint = formatProxyHint(request.build().uri());
        try {
            return client.send(request.build(), BodyHandlers.ofInputStream());
        } catch (HttpTimeoutException e) {
            throw new CliException(
                    ExitCode.UNREACHABLE,
                    address + path + ": no response within " + timeout.toMillis() + " ms; --timeout allows more time"
                            + proxyHint);
        } catch (SSLException e) {
            throw new CliException(
                    ExitCode.AUTHENTICATION,
                    address + path + ": " + e.getMessage()
                            + "\nuse --source-ca-file to specify the CA that signed the certificate" + proxyHint);
        } catch (ConnectException e) {
            throw new CliException(
                    ExitCode.UNREACHABLE, address + path + ": cannot connect; check the host and port" + proxyHint);
        } catch (IOException e) {
            throw new CliException(ExitCode.UNREACHABLE, address + path + ": " + e + proxyHint);
        }
    }

    private HttpRequest.Builder newRequest(String path) {
        try {
            return HttpRequests.newBuilder(URI.create(address.baseUrl() + path));
        } catch (UnknownHostException e) {
            throw new CliException(
                    ExitCode.UNREACHABLE,
                    address + ": " + e.getMessage() + "; use another host name or the IP address");
        }
    }

    private static String formatProxyHint(URI url) {
        return JvmProxy.adviceForHttp(url).map(advice -> "\n" + advice).orElse("");
    }

    /** Returns the response's redirect location and the start of its body, for use in an error message. */
    String readErrorExcerpt(HttpResponse<InputStream> response) {
        String location = response.headers()
                .firstValue("Location")
                .map(target -> ", see " + target)
                .orElse("");
        try (InputStream body = new ReadTimeoutInputStream(response.body(), timeout)) {
            String text = new String(body.readNBytes(EXCERPT_BYTES_MAX), StandardCharsets.UTF_8)
                    .strip()
                    .replace('\n', ' ');
            return location + (text.isEmpty() ? "" : ": " + text);
        } catch (IOException e) {
            return location; // the status is enough
        }
    }
}

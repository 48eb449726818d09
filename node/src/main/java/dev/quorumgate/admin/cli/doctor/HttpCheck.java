package dev.quorumgate.admin.cli.doctor;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/** Checks whether clients can reach a node, or the load balancer in front of the nodes. */
final class HttpCheck {
    private static final int OK = 200;
    private static final int UNAUTHORIZED = 401;

    private HttpCheck() {}

    /**
     * Asks whether the node is ready.
     *
     * @param url {@code http://host:port}, with a path if there is one
     * @param trust for {@code https}
     */
    static void run(String url, SSLContext trust, Duration maxWait, SilentMembers silent, Findings findings)
            throws InterruptedException {
        String asked = url.replaceAll("/+$", "") + "/-/ready";
        try {
            HttpRequest request =
                    HttpRequest.newBuilder(URI.create(asked)).timeout(maxWait).build();
            HttpResponse<String> answer = HttpClient.newBuilder()
                    .sslContext(trust)
                    .connectTimeout(maxWait)
                    .build()
                    .send(request, BodyHandlers.ofString());
            if (answer.statusCode() == OK) {
                findings.ok("http", url, "it is ready");
            } else if (answer.statusCode() == UNAUTHORIZED) {
                findings.warning(
                        "http",
                        url,
                        "it answers, but /-/ready needs a password",
                        "check it with curl -u; health checks need the password too, unless --web.public-health is true");
            } else {
                findings.error(
                        "http",
                        url,
                        "/-/ready answers " + answer.statusCode() + ": "
                                + answer.body().strip(),
                        "clients get 503 from it; a load balancer that checks /-/ready avoids it");
            }
        } catch (SSLException e) {
            findings.error(
                    "http",
                    url,
                    "no TLS connection: " + e.getMessage(),
                    "set --http-ca-file to the authority that signed its certificate; without TLS use http://");
        } catch (IOException e) {
            if (!silent.takeUrl(url, URI.create(asked).getHost())) {
                findings.error(
                        "http",
                        url,
                        "no answer: " + e,
                        "does a node listen there (--web.listen-address), and do firewalls allow it?");
            }
        } catch (IllegalArgumentException e) {
            findings.error("http", url, "this is not a URL: " + e.getMessage(), "write it as http://HOST:9091");
        }
    }
}

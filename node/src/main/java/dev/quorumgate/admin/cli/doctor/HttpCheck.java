package dev.quorumgate.admin.cli.doctor;

import dev.quorumgate.common.concurrent.Futures;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/** Checks whether clients can reach a node, or the load balancer in front of the nodes. */
final class HttpCheck {
    private static final int OK = 200;
    private static final int UNAUTHORIZED = 401;
    private static final Pattern CERTIFICATE_WANTED =
            Pattern.compile("Received fatal alert: (bad_certificate|certificate_required)");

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
        } catch (IOException e) {
            unanswered(url, e, silent, findings);
        } catch (IllegalArgumentException e) {
            findings.error("http", url, "this is not a URL: " + e.getMessage(), "write it as http://HOST:9091");
        }
    }

    private static void unanswered(String url, IOException failure, SilentMembers silent, Findings findings) {
        if (CERTIFICATE_WANTED
                .matcher(String.valueOf(Futures.root(failure).getMessage()))
                .find()) {
            findings.warning(
                    "http", url, "it answers, but needs a client certificate", "check /-/ready with curl --cert");
        } else if (failure instanceof SSLException) {
            findings.error(
                    "http",
                    url,
                    "no TLS connection: " + failure.getMessage(),
                    "set --http-ca-file to the authority that signed its certificate; without TLS use http://");
        } else if (!silent.takeUrl(url, URI.create(url).getHost())) {
            findings.error(
                    "http",
                    url,
                    "no answer: " + failure,
                    "does a node listen there (--web.listen-address), and do firewalls allow it?");
        }
    }
}

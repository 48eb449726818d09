package dev.quorumgate.admin.cli.doctor;

import com.google.common.base.Throwables;
import dev.quorumgate.admin.cli.base.HttpRequests;
import dev.quorumgate.admin.cli.base.JvmProxy;
import dev.quorumgate.common.tls.CaCertificates;
import dev.quorumgate.common.tls.CertificateChain;
import dev.quorumgate.common.tls.CertificateProbe;
import dev.quorumgate.http.auth.MembershipHeaders;
import java.io.IOException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/** Checks whether clients can reach a node, or the load balancer in front of the nodes. */
final class HttpCheck {
    private static final int OK = 200;
    private static final int UNAUTHORIZED = 401;
    private static final int UNAVAILABLE = 503;
    private static final Pattern CLIENT_CERT_ALERT =
            Pattern.compile("Received fatal alert: (bad_certificate|certificate_required)");

    /** Without a required client certificate, nginx completes the handshake and returns 400 with this message. */
    private static final String NGINX_CLIENT_CERT_ERROR = "No required SSL certificate was sent";

    /**
     * The number of requests per URL. If a load balancer picks randomly among five nodes, a given node is missed in one
     * of 800 runs.
     */
    private static final int REQUESTS_MAX = 30;

    private final SSLContext tlsContext;
    private final List<X509Certificate> caCerts;
    private final String clusterId;
    private final UnreachableMemberFindings unreachable;
    private final Findings findings;

    /**
     * Creates a check for the HTTP URLs of a cluster.
     *
     * @param caCerts the trusted CAs for {@code https}, or an empty list for the system trust store
     * @param clusterId the expected cluster ID, or an empty string if it is unknown
     */
    HttpCheck(List<X509Certificate> caCerts, String clusterId, UnreachableMemberFindings unreachable, Findings findings)
            throws GeneralSecurityException {
        this.tlsContext = caCerts.isEmpty() ? SSLContext.getDefault() : CaCertificates.newClientContext(caCerts);
        this.caCerts = caCerts;
        this.clusterId = clusterId;
        this.unreachable = unreachable;
        this.findings = findings;
    }

    /**
     * Checks that the URL leads to a ready node of this cluster.
     *
     * @param givenUrl {@code http://host:port}, with an optional path prefix
     */
    void run(String givenUrl, Duration maxWait) throws InterruptedException {
        String url = givenUrl.replaceFirst(
                "(?s)://.*@", "://"); // the HTTP client ignores a password, and findings must not show it
        try {
            checkReadiness(url, HttpRequests.newBuilder(URI.create(url.replaceAll("/+$", "") + "/-/ready")), maxWait);
        } catch (UnknownHostException e) {
            findings.addError(
                    "http", url, "cannot connect: " + e.getMessage(), "use another host name or the IP address");
        } catch (IllegalArgumentException e) {
            findings.addError("http", url, "this is not a URL: " + e.getMessage(), "write it as http://HOST:9091");
        }
    }

    private void checkReadiness(String url, HttpRequest.Builder request, Duration maxWait) throws InterruptedException {
        Optional<String> proxyAdvice = JvmProxy.adviceForHttp(request.build().uri());
        long startNanos = System.nanoTime();
        try {
            HttpResponse<String> response = send(tlsContext, request, maxWait);
            Optional<SSLSession> session = response.sslSession();
            if (session.isPresent()) {
                checkCertificate(
                        url,
                        Stream.of(session.get().getPeerCertificates())
                                .map(X509Certificate.class::cast)
                                .toList());
            }
            List<HttpResponse<String>> responses =
                    sampleBackends(request, response, startNanos + maxWait.toNanos() / 2);
            Set<String> foreignNodes = new TreeSet<>();
            responses.forEach(each -> describeIfOtherCluster(each).ifPresent(foreignNodes::add));
            if (!foreignNodes.isEmpty()) {
                findings.addError(
                        "http",
                        url,
                        "it leads to another cluster: " + String.join(", ", foreignNodes),
                        "this cluster does not get the pushes to that node; stop the node, or take it out of the load balancer");
            } else if (responses.stream().anyMatch(HttpCheck::isFromOtherServer)) {
                findings.addWarning(
                        "http",
                        url,
                        "it responds without the header " + MembershipHeaders.NODE
                                + ", so it may lead to a Pushgateway",
                        "point it to this cluster; ignore this if a proxy responds to /-/ready itself");
            } else if (response.statusCode() == OK) {
                findings.addOk("http", url, "it is ready");
            } else if (response.body().contains(NGINX_CLIENT_CERT_ERROR)) {
                warnClientCertRequired(url);
            } else if (response.statusCode() == UNAUTHORIZED) {
                findings.addWarning(
                        "http",
                        url,
                        "it responds, but /-/ready needs a password",
                        "check it with curl -u; health checks need the password too, unless --web.public-health is true");
            } else {
                findings.addError(
                        "http",
                        url,
                        "/-/ready returns " + response.statusCode() + ": "
                                + response.body().strip(),
                        (response.statusCode() == UNAVAILABLE
                                        ? "clients get 503 from it; a load balancer that checks /-/ready avoids it"
                                        : "check the URL: its scheme (http or https), its port, and any --web.route-prefix")
                                + proxyAdvice.map(advice -> "; " + advice).orElse(""));
            }
        } catch (IOException e) {
            reportRequestFailure(url, e, proxyAdvice, maxWait.dividedBy(2));
        }
    }

    /**
     * Checks the expiry of the certificate chain served at a URL. No other check covers a load balancer's certificate,
     * because the nodes do not know it.
     */
    private void checkCertificate(String url, List<X509Certificate> chain) {
        X509Certificate served = CertificateChain.of(chain, caCerts).firstToExpire();
        new CertificateCheck(url, Instant.now(), findings)
                .checkServedCertificate(
                        served.getSubjectX500Principal().getName(),
                        served.getNotBefore().toInstant(),
                        served.getNotAfter().toInstant());
    }

    /**
     * Reconnects to capture and check the server's certificate after a failed handshake. The failure leaves no TLS
     * session, but a server sends its certificate before it verifies the client's.
     */
    private void probeCertificate(String url, Duration maxWait) throws InterruptedException {
        CertificateProbe probe = new CertificateProbe();
        try {
            send(probe.newClientContext(), HttpRequests.newBuilder(URI.create(url)), maxWait);
        } catch (IOException | GeneralSecurityException expected) {
            probe.serverChain().ifPresent(served -> checkCertificate(url, served));
        }
    }

    /** Sends the request repeatedly, because a load balancer may route it to a different server each time. */
    private List<HttpResponse<String>> sampleBackends(
            HttpRequest.Builder request, HttpResponse<String> firstResponse, long deadlineNanos)
            throws InterruptedException {
        List<HttpResponse<String>> responses = new ArrayList<>(List.of(firstResponse));
        while (responses.size() < REQUESTS_MAX && !clusterId.isEmpty() && deadlineNanos - System.nanoTime() > 0) {
            try {
                responses.add(
                        send(tlsContext, request, Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime()))));
            } catch (IOException e) {
                break; // the other checks report a member that is down
            }
        }
        return responses;
    }

    private static boolean isFromOtherServer(HttpResponse<String> response) {
        return response.statusCode() == OK
                && response.headers().firstValue(MembershipHeaders.NODE).isEmpty();
    }

    private Optional<String> describeIfOtherCluster(HttpResponse<String> response) {
        String node = response.headers().firstValue(MembershipHeaders.NODE).orElse("");
        return response.headers()
                .firstValue(MembershipHeaders.CLUSTER_ID)
                .filter(id -> !id.isEmpty() && !clusterId.isEmpty() && !id.equals(clusterId))
                .map(id -> "node " + node + " of cluster " + id);
    }

    /** Sends a request on a new connection, because some load balancers choose a node only once per connection. */
    private static HttpResponse<String> send(SSLContext tls, HttpRequest.Builder request, Duration maxWait)
            throws IOException, InterruptedException {
        return HttpClient.newBuilder()
                .sslContext(tls)
                .connectTimeout(maxWait)
                .build()
                .send(request.timeout(maxWait).build(), BodyHandlers.ofString());
    }

    private void warnClientCertRequired(String url) {
        findings.addWarning(
                "http", url, "it responds, but needs a client certificate", "check /-/ready with curl --cert");
    }

    private void reportRequestFailure(String url, IOException failure, Optional<String> proxyAdvice, Duration probeWait)
            throws InterruptedException {
        if (CLIENT_CERT_ALERT
                .matcher(String.valueOf(Throwables.getRootCause(failure).getMessage()))
                .find()) {
            warnClientCertRequired(url);
            probeCertificate(url, probeWait);
        } else if (Throwables.getRootCause(failure) instanceof CertificateExpiredException expired) {
            findings.addError(
                    "http",
                    url,
                    "its certificate has expired: " + expired.getMessage(),
                    CertificateCheck.SERVED_ADVICE);
        } else if (failure instanceof SSLException) {
            findings.addError(
                    "http",
                    url,
                    "no TLS connection: " + failure.getMessage(),
                    "set --http-ca-file to the CA that signed its certificate; without TLS use http://. If it requires a client certificate, check it with curl --cert");
            probeCertificate(url, probeWait);
        } else if (proxyAdvice.isPresent()) {
            findings.addError("http", url, "no response: " + failure, proxyAdvice.get());
        } else if (!unreachable.tryAttributeUrlFailure(
                url, URI.create(url).getRawAuthority().replaceAll(".*@|:\\d*$", ""))) {
            findings.addError(
                    "http",
                    url,
                    "no response: " + failure,
                    "check that a node listens there (--web.listen-address), and that no firewall blocks the port");
        }
    }
}

package dev.quorumgate.admin.cli.doctor;

import dev.quorumgate.admin.cli.base.HttpRequests;
import dev.quorumgate.admin.cli.base.JvmProxy;
import dev.quorumgate.common.concurrent.Futures;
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
    private static final Pattern CERTIFICATE_WANTED =
            Pattern.compile("Received fatal alert: (bad_certificate|certificate_required)");

    /** Without a required client certificate, nginx completes the handshake and returns 400 with this message. */
    private static final String NGINX_CERTIFICATE_WANTED = "No required SSL certificate was sent";

    /**
     * The number of requests per URL. If a load balancer picks randomly among five nodes, a given node is missed in one
     * of 800 runs.
     */
    private static final int REQUESTS = 30;

    private final SSLContext trust;
    private final List<X509Certificate> caCerts;
    private final String clusterId;
    private final UnreachableMemberFindings silent;
    private final Findings findings;

    /**
     * Creates a check for the HTTP URLs of a cluster.
     *
     * @param caCerts the trusted CAs for {@code https}, or an empty list for the system trust store
     * @param clusterId the expected cluster ID, or an empty string if it is unknown
     */
    HttpCheck(List<X509Certificate> caCerts, String clusterId, UnreachableMemberFindings silent, Findings findings)
            throws GeneralSecurityException {
        this.trust = caCerts.isEmpty() ? SSLContext.getDefault() : CaCertificates.clientContext(caCerts);
        this.caCerts = caCerts;
        this.clusterId = clusterId;
        this.silent = silent;
        this.findings = findings;
    }

    /**
     * Checks that the URL leads to a ready node of this cluster.
     *
     * @param url {@code http://host:port}, with an optional path prefix
     */
    void run(String url, Duration maxWait) throws InterruptedException {
        try {
            check(url, HttpRequests.to(URI.create(url.replaceAll("/+$", "") + "/-/ready")), maxWait);
        } catch (UnknownHostException e) {
            findings.error("http", url, "cannot connect: " + e.getMessage(), "use another host name or the IP address");
        } catch (IllegalArgumentException e) {
            findings.error("http", url, "this is not a URL: " + e.getMessage(), "write it as http://HOST:9091");
        }
    }

    private void check(String url, HttpRequest.Builder request, Duration maxWait) throws InterruptedException {
        Optional<String> proxy = JvmProxy.adviceForHttp(request.build().uri());
        long begun = System.nanoTime();
        try {
            HttpResponse<String> response = send(trust, request, maxWait);
            Optional<SSLSession> session = response.sslSession();
            if (session.isPresent()) {
                checkCertificate(
                        url,
                        Stream.of(session.get().getPeerCertificates())
                                .map(X509Certificate.class::cast)
                                .toList());
            }
            Set<String> foreign = foreignNodes(request, response, begun + maxWait.toNanos() / 2);
            if (!foreign.isEmpty()) {
                findings.error(
                        "http",
                        url,
                        "it leads to another cluster: " + String.join(", ", foreign),
                        "this cluster does not get the pushes to that node; stop the node, or take it out of the load balancer");
            } else if (response.statusCode() == OK) {
                findings.ok("http", url, "it is ready");
            } else if (response.body().contains(NGINX_CERTIFICATE_WANTED)) {
                needsClientCertificate(url);
            } else if (response.statusCode() == UNAUTHORIZED) {
                findings.warning(
                        "http",
                        url,
                        "it responds, but /-/ready needs a password",
                        "check it with curl -u; health checks need the password too, unless --web.public-health is true");
            } else {
                findings.error(
                        "http",
                        url,
                        "/-/ready returns " + response.statusCode() + ": "
                                + response.body().strip(),
                        (response.statusCode() == UNAVAILABLE
                                        ? "clients get 503 from it; a load balancer that checks /-/ready avoids it"
                                        : "check the URL: its scheme (http or https), its port, and any --web.route-prefix")
                                + proxy.map(advice -> "; " + advice).orElse(""));
            }
        } catch (IOException e) {
            unanswered(url, e, proxy, maxWait.dividedBy(2));
        }
    }

    /**
     * Checks the expiry of the certificate chain served at a URL. No other check covers a load balancer's certificate,
     * because the nodes do not know it.
     */
    private void checkCertificate(String url, List<X509Certificate> chain) {
        X509Certificate served = CertificateChain.of(chain, caCerts).firstToExpire();
        new CertificateCheck(url, Instant.now(), findings)
                .served(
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
            send(probe.context(), HttpRequests.to(URI.create(url)), maxWait);
        } catch (IOException | GeneralSecurityException expected) {
            probe.chain().ifPresent(served -> checkCertificate(url, served));
        }
    }

    /**
     * Returns the nodes of other clusters that respond to the request. Sends the request repeatedly, because a load
     * balancer may route it to a different node each time.
     */
    private Set<String> foreignNodes(HttpRequest.Builder request, HttpResponse<String> first, long deadlineNanos)
            throws InterruptedException {
        Set<String> foreign = new TreeSet<>();
        foreignNode(first).ifPresent(foreign::add);
        for (int i = 1; i < REQUESTS && !clusterId.isEmpty() && deadlineNanos - System.nanoTime() > 0; i++) {
            try {
                foreignNode(send(trust, request, Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime()))))
                        .ifPresent(foreign::add);
            } catch (IOException e) {
                break; // the other checks report a member that is down
            }
        }
        return foreign;
    }

    private Optional<String> foreignNode(HttpResponse<String> response) {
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

    private void needsClientCertificate(String url) {
        findings.warning("http", url, "it responds, but needs a client certificate", "check /-/ready with curl --cert");
    }

    private void unanswered(String url, IOException failure, Optional<String> proxy, Duration probeWait)
            throws InterruptedException {
        if (CERTIFICATE_WANTED
                .matcher(String.valueOf(Futures.root(failure).getMessage()))
                .find()) {
            needsClientCertificate(url);
            probeCertificate(url, probeWait);
        } else if (Futures.root(failure) instanceof CertificateExpiredException expired) {
            findings.error(
                    "http",
                    url,
                    "its certificate has expired: " + expired.getMessage(),
                    CertificateCheck.SERVED_ADVICE);
        } else if (failure instanceof SSLException) {
            findings.error(
                    "http",
                    url,
                    "no TLS connection: " + failure.getMessage(),
                    "set --http-ca-file to the CA that signed its certificate; without TLS use http://. If it requires a client certificate, check it with curl --cert");
            probeCertificate(url, probeWait);
        } else if (proxy.isPresent()) {
            findings.error("http", url, "no response: " + failure, proxy.get());
        } else if (!silent.takeUrl(url, URI.create(url).getRawAuthority().replaceAll(".*@|:\\d*$", ""))) {
            findings.error(
                    "http",
                    url,
                    "no response: " + failure,
                    "check that a node listens there (--web.listen-address), and that no firewall blocks the port");
        }
    }
}

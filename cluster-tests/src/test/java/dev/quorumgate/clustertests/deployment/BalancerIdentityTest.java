package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.shipped.Balancers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Goal: the shipped load balancers give no client an identity that it has not proven, whether it sends the header of an
 * authenticating proxy or uses the plaintext port.
 *
 * <p>Method: a real node trusts the header from loopback, where HAProxy, nginx and an authenticating nginx all run.
 */
@ClusterTest
class BalancerIdentityTest {
    private static final String HASH_OF_SECRET = "$2y$04$IEgWgBuj8E47NmgHNysSMO/PpUNZafWbgyH9SBB969vcEo2m29Fge";

    @Test
    void onlyTheProxyNamesUsersAndThePlaintextPortTakesOnlyAnonymousPushes(TestRun run) throws Exception {
        Path web = Files.writeString(
                run.directory("web").resolve("web.yml"),
                "auth_proxy_addresses: [127.0.0.1]\nbasic_auth_users: {ops: " + HASH_OF_SECRET + "}");
        Path rules = Files.writeString(web.resolveSibling("rules.yml"), """
                access:
                  - {user: ops, may: admin}
                  - {user: alice, may: [read, delete]}
                  - {user: (anonymous), match: '{job=~"erp-.*"}', may: [push, scrape, delete]}
                """);
        ClusterNode node = run.cluster()
                .nodes(1)
                .flags("--web.config.file=" + web, "--rules.file=" + rules)
                .start()
                .node("n1");
        List<String> nodes = Collections.nCopies(3, node.address().http());
        List<String> plaintext = List.of("127.0.0.1:" + FreePorts.allocate(), "127.0.0.1:" + FreePorts.allocate());
        List<Gateway> balancers = List.of(
                Balancers.startHaProxy(run, "haproxy", nodes, "", List.of("BALANCER_PLAINTEXT=" + plaintext.get(0)))
                        .gateway(),
                Balancers.startNginx(
                        run,
                        "nginx",
                        nodes,
                        text -> text.replace("#plaintext ", "").replace("listen 9080", "listen " + plaintext.get(1))));
        // An authenticating proxy, here with passwords of its own instead of an identity provider.
        Gateway proxy = Balancers.startNginx(
                run,
                "proxy",
                nodes,
                text -> text.replace(
                        "proxy_set_header X-Forwarded-User \"\";",
                        "proxy_set_header X-Forwarded-User $remote_user;" + " auth_basic people; auth_basic_user_file "
                                + writePeople(run) + ";"));

        for (int i = 0; i < 2; i++) {
            Await.until("the balancer passes requests on", balancers.get(i)::isReady);
            String main = balancers.get(i).url();
            String plain = "http://" + plaintext.get(i);
            assertThat(curl(main + "/status", "-HX-Forwarded-User: ops")).startsWith("401");
            assertThat(curl(main + "/status", "-uops:secret")).startsWith("200");

            assertThat(curl(plain + "/metrics/job/erp-" + i, "--data-binary", "m 1\n"))
                    .startsWith("200");
            assertThat(curl(plain + "/ping/job/erp-" + i + "/0?expected_every=1d"))
                    .startsWith("200");
            assertThat(curl(plain + "/v1/metrics", "-HContent-Type: application/json", "-d{}"))
                    .startsWith("200");
            assertThat(curl(plain + "/ping/job/pay", "-HX-Forwarded-User: ops"))
                    .as("no challenge")
                    .isEqualTo("401 ");
            assertThat(curl(plain + "/ping/job/erp-1", "-uops:secret")).startsWith("403");
            assertThat(curl(plain + "/metrics/job/erp-" + i, "-XDELETE")).startsWith("403");
            for (String path : List.of(
                    "/metrics",
                    "/",
                    "/api/v2/groups",
                    "/ping/../metrics",
                    "/ping/%2e%2e/metrics",
                    "/ping/..%2fmetrics")) {
                assertThat(curl(plain + path)).as(path).doesNotStartWith("200");
            }
        }

        Await.untilAsserted(
                "the proxy names the user",
                () -> assertThat(curl(proxy.url() + "/metrics", "-ualice:pw")).startsWith("200"));
        assertThat(curl(proxy.url() + "/status", "-ualice:pw", "-HX-Forwarded-User: ops"))
                .startsWith("403");
        assertThat(curl(proxy.url() + "/api/v2/groups?search=job%3Derp-0", "-ualice:pw", "-XDELETE"))
                .startsWith("200");
        node.log().awaitMessage("action=delete user=alice");
    }

    @Test
    void plaintextPortNeverUsesClientCertificateOfBalancer(TestRun run) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/sbin/haproxy")), "skipped: the program 'haproxy' is missing");
        Path directory = run.directory("tls");
        Certificates tls = Certificates.create(directory, "tls=quorumgate");
        String plain = "127.0.0.1:" + FreePorts.allocate();
        Path web = Files.writeString(
                directory.resolve("web.yml"),
                "tls_server_config: {cert_file: tls.crt, key_file: tls.key, client_ca_file: ca.crt, client_auth_type: VerifyClientCertIfGiven}");
        Path rules = Files.writeString(directory.resolve("rules.yml"), "access: [{user: tls, may: push}]");
        ClusterNode node = run.cluster()
                .nodes(1)
                .flags("--web.config.file=" + web, "--rules.file=" + rules)
                .build()
                .node("n1");
        node.start();

        Shell.Result check = Shell.run(List.of(
                "env",
                "BALANCER_PLAINTEXT=" + plain,
                "NODES_CA=" + tls.ca(),
                "NODES_CLIENT_CERTIFICATE=" + tls.certificate("tls"),
                "/usr/sbin/haproxy",
                "-c",
                "-f",
                Build.root().resolve("docker/haproxy.cfg").toString()));
        Gateway nginx = Balancers.startNginx(
                run,
                "nginx",
                Collections.nCopies(3, node.address().http()),
                text -> text.replaceAll("#(plaintext|client|tls) ", "")
                        .replace("/etc/nginx/quorumgate", directory.toString())
                        .replace("listen 9080", "listen " + plain));

        assertThat(check.succeeded()).isFalse();
        assertThat(check.output()).contains("cannot be used with NODES_CLIENT_CERTIFICATE");
        Await.until(
                "the certificate of nginx may push",
                () -> curl(nginx.url() + "/ping/job/a").startsWith("200"));
        assertThat(curl("http://" + plain + "/ping/job/a")).startsWith("403");
    }

    private static Path writePeople(TestRun run) {
        try {
            // The workers of nginx run as another user.
            Path file = Files.createTempFile(
                    "people", "", PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r--r--")));
            run.addCleanup(() -> Files.delete(file));
            return Files.writeString(file, "alice:{PLAIN}pw\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the status and the challenge of a response. */
    private static String curl(String url, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "curl", "-s", "--path-as-is", "-o", "/dev/null", "-w", "%{http_code} %header{www-authenticate}", url));
        command.addAll(List.of(options));
        return Shell.run(command).output();
    }
}

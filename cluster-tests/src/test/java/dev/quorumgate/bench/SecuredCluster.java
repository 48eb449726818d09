package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.shipped.Balancers;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A cluster secured as the manual describes: three nodes with TLS on every connection, basic auth and
 * access rules.
 */
record SecuredCluster(List<InetSocketAddress> addresses, List<Long> pids) implements BenchSubject {
    private static final String WEB_CONFIG = """
            tls_server_config: {cert_file: tls.crt, key_file: tls.key}
            basic_auth_users: {batch: $2b$10$ErxIE/8T3HEJI/hIrQL.Wuzb16P69GnElIcirjSxDqtqIHN1bDnqe}
            """;
    private static final String CREDENTIALS = "Authorization: Basic YmF0Y2g6YmF0Y2g="; // batch:batch

    /** Starts the nodes, and waits for the end of their warm-up unless they are to stay cold. */
    static SecuredCluster start(TestRun run, NodeSetup setup, Path tls, boolean staysCold) throws Exception {
        Path rules = Files.writeString(tls.resolve("rules.yml"), "access: [{user: batch, may: [push, delete]}]");
        Path webConfig = Files.writeString(tls.resolve("web.yml"), WEB_CONFIG);

        QuorumgateSubject nodes = QuorumgateSubject.start(
                run,
                3,
                setup,
                /* usesTls= */ true,
                "--cluster.tls-dir=" + tls,
                "--web.config.file=" + webConfig,
                "--rules.file=" + rules,
                "--web.trusted-proxies=127.0.0.1");
        if (!staysCold) {
            nodes.awaitWarmUp();
        }
        return new SecuredCluster(nodes.addresses(), nodes.pids());
    }

    /** Starts HAProxy in front of these nodes. Its CPU time counts as theirs. */
    BenchSubject behindHaProxy(TestRun run, Path tls) throws Exception {
        Balancers.Balancer balancer = Balancers.startHaProxy(
                run,
                "haproxy",
                addresses.stream()
                        .map(address -> "127.0.0.1:" + address.getPort())
                        .toList(),
                "",
                List.of("NODES_CA=" + tls.resolve("ca.crt"), "BALANCER_CERTIFICATE=" + tls.resolve("tls.crt")));
        BenchSubject cluster = new SecuredCluster(
                List.of(BenchSubject.loopback(
                        URI.create(balancer.gateway().url()).getPort())),
                Stream.concat(pids.stream(), Stream.of(balancer.pid())).toList());
        cluster.awaitReady("/-/ready");
        return cluster;
    }

    @Override
    public boolean usesTls() {
        return true;
    }

    @Override
    public byte[] buildPush(int group, byte[] body) {
        return RawHttp.buildRequest("PUT", "/metrics/job/batch/instance/host-" + group, body, CREDENTIALS);
    }
}

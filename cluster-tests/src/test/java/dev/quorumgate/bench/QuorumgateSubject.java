package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Nodes with no flag that a user would not set. */
record QuorumgateSubject(TestCluster cluster, SocketFactory sockets) implements Subject {
    /** @param prefix of the command of each node */
    static QuorumgateSubject start(TestRun run, int nodes, List<String> prefix)
            throws IOException, InterruptedException {
        return start(run, nodes, new Setup("", Setup.DEFAULT.home(), prefix));
    }

    static QuorumgateSubject start(TestRun run, int nodes, Setup setup) throws IOException, InterruptedException {
        TestCluster.Builder builder = run.cluster().nodes(nodes);
        for (int node = 1; node <= nodes; node++) {
            builder.prefixOf("n" + node, setup.prefix());
        }
        return start(builder, setup.launcher(), SocketFactory.getDefault());
    }

    static QuorumgateSubject start(TestCluster.Builder builder, Path launcher, SocketFactory sockets)
            throws IOException, InterruptedException {
        QuorumgateSubject subject = new QuorumgateSubject(
                builder.program(temporary -> List.of(launcher.toString(), "serve"))
                        .flagsOfTheProduct()
                        .flags("--log.level=warn")
                        .build(),
                sockets);
        subject.cluster.startAll();
        subject.awaitReady("/-/ready");
        return subject;
    }

    /** Starts one node that serves HTTPS. */
    static QuorumgateSubject startWithTls(TestRun run)
            throws IOException, InterruptedException, GeneralSecurityException {
        Certificates certificates = Certificates.make(run.folder("tls"), "node");
        Path config = Files.writeString(
                run.folder("tls").resolve("web.yml"), "tls_server_config: {cert_file: node.crt, key_file: node.key}\n");
        KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
        authorities.load(null, null);
        try (InputStream pem = Files.newInputStream(certificates.authority())) {
            authorities.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authorities);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        return start(
                run.cluster().nodes(1).flagsOf("n1", "--web.config.file=" + config),
                Setup.DEFAULT.launcher(),
                tls.getSocketFactory());
    }

    @Override
    public List<InetSocketAddress> addresses() {
        return cluster.running().stream()
                .map(node -> Subject.loopback(node.address().httpPort()))
                .toList();
    }

    @Override
    public List<Long> pids() {
        return cluster.running().stream().map(node -> node.process().pid()).toList();
    }
}

package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.ProcessThreads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/** A Quorumgate cluster to benchmark. Its nodes use production flags, without test-only tuning. */
record QuorumgateSubject(TestCluster cluster, boolean usesTls) implements BenchSubject {
    /** Starts the nodes, and waits for the end of their warm-up, whose CPU time would distort all measurements. */
    static QuorumgateSubject start(TestRun run, int nodes, NodeSetup setup) throws IOException, InterruptedException {
        return startCold(run, nodes, setup).awaitWarmUp();
    }

    /** Starts the nodes, and waits only until they are ready. */
    static QuorumgateSubject startCold(TestRun run, int nodes, NodeSetup setup)
            throws IOException, InterruptedException {
        return start(run, nodes, setup, /* usesTls= */ false);
    }

    QuorumgateSubject awaitWarmUp() {
        for (long pid : pids()) {
            Awaitility.await("the end of the warm-up")
                    .atMost(Duration.ofMinutes(5))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> ProcessThreads.of(pid).stream()
                            .noneMatch(thread -> thread.name().equals("warm-up")));
        }
        return this;
    }

    static QuorumgateSubject start(TestRun run, int nodes, NodeSetup setup, boolean usesTls, String... flags)
            throws IOException, InterruptedException {
        TestCluster.Builder builder = run.cluster().nodes(nodes);
        for (int node = 1; node <= nodes; node++) {
            builder.commandPrefix("n" + node, setup.prefix()).nodeFlags("n" + node, flags);
        }
        return start(builder, setup.launcher(), usesTls);
    }

    static QuorumgateSubject start(TestCluster.Builder builder, Path launcher, boolean usesTls)
            throws IOException, InterruptedException {
        QuorumgateSubject subject = new QuorumgateSubject(
                builder.program(temporary -> List.of(launcher.toString(), "serve"))
                        .useProductionDefaults()
                        .flags("--log.level=warn")
                        .build(),
                usesTls);
        subject.cluster.startAll();
        subject.awaitReady("/-/ready");
        return subject;
    }

    /** Starts one node that serves HTTPS. */
    static QuorumgateSubject startWithTls(TestRun run) throws IOException, InterruptedException {
        Certificates.create(run.directory("tls"), "node");
        Path config = Files.writeString(
                run.directory("tls").resolve("web.yml"),
                "tls_server_config: {cert_file: node.crt, key_file: node.key}\n");
        return start(run, 1, NodeSetup.DEFAULT, /* usesTls= */ true, "--web.config.file=" + config)
                .awaitWarmUp();
    }

    @Override
    public List<InetSocketAddress> addresses() {
        return cluster.runningNodes().stream()
                .map(node -> BenchSubject.loopback(node.address().httpPort()))
                .toList();
    }

    @Override
    public List<Long> pids() {
        return cluster.runningNodes().stream().map(node -> node.process().pid()).toList();
    }
}

package dev.quorumgate.bench;

import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;

/** A real Pushgateway to benchmark against, without persistence. */
record PushgatewaySubject(List<InetSocketAddress> addresses, List<Long> pids) implements BenchSubject {
    /** Starts a Pushgateway in its fastest configuration, with the consistency check disabled. */
    static BenchSubject start(TestRun run) throws IOException, InterruptedException {
        return start(run, "pushgateway", "--push.disable-consistency-check");
    }

    /** Starts a Pushgateway with the default consistency check, which validates all stored metrics on every push. */
    static BenchSubject startWithDefaults(TestRun run) throws IOException, InterruptedException {
        return start(run, "pushgateway-defaults", "--no-push.disable-consistency-check");
    }

    private static BenchSubject start(TestRun run, String name, String consistencyFlag)
            throws IOException, InterruptedException {
        int port = FreePorts.allocate();
        NodeProcess process = run.newProcess(
                name,
                List.of(
                        ClientTools.fetchProgram("pushgateway").toString(),
                        "--web.listen-address=127.0.0.1:" + port,
                        "--persistence.file=",
                        "--log.level=error",
                        consistencyFlag));
        process.start();
        BenchSubject subject = new PushgatewaySubject(List.of(BenchSubject.loopback(port)), List.of(process.pid()));
        subject.awaitReady("/-/ready");
        return subject;
    }
}

package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.FreePorts;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;

/** The real Pushgateway at its fastest: in memory only, and without its consistency check. */
record PushgatewaySubject(List<InetSocketAddress> addresses, List<Long> pids) implements Subject {
    static Subject start(TestRun run) throws IOException, InterruptedException {
        int port = FreePorts.take();
        NodeProcess process = run.process(
                "pushgateway",
                List.of(
                        ClientTools.peer("pushgateway").toString(),
                        "--web.listen-address=127.0.0.1:" + port,
                        "--persistence.file=",
                        "--log.level=error",
                        "--push.disable-consistency-check"));
        process.start();
        Subject subject = new PushgatewaySubject(List.of(Subject.loopback(port)), List.of(process.pid()));
        subject.awaitReady("/-/ready");
        return subject;
    }
}

package dev.quorumgate.bench;

import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** A real Pushgateway to benchmark against, without persistence. */
record PushgatewaySubject(List<InetSocketAddress> addresses, List<Long> pids, boolean usesTls) implements BenchSubject {
    /** Starts a Pushgateway in its fastest configuration, with the consistency check disabled. */
    static BenchSubject start(TestRun run) throws IOException, InterruptedException {
        return start(run, "pushgateway", /* usesTls= */ false, "--push.disable-consistency-check");
    }

    static BenchSubject startWithTls(TestRun run, String webConfigFlag) throws IOException, InterruptedException {
        return start(run, "pushgateway", /* usesTls= */ true, "--push.disable-consistency-check", webConfigFlag);
    }

    /** Starts a Pushgateway with the default consistency check, which validates all stored metrics on every push. */
    static BenchSubject startWithDefaults(TestRun run) throws IOException, InterruptedException {
        return start(run, "pushgateway-defaults", /* usesTls= */ false, "--no-push.disable-consistency-check");
    }

    private static BenchSubject start(TestRun run, String name, boolean usesTls, String... flags)
            throws IOException, InterruptedException {
        int port = FreePorts.allocate();
        List<String> command = new ArrayList<>(List.of(
                ClientTools.fetchProgram("pushgateway").toString(),
                "--web.listen-address=127.0.0.1:" + port,
                "--persistence.file=",
                "--log.level=error"));
        command.addAll(List.of(flags));
        NodeProcess process = run.newProcess(name, command);
        process.start();
        BenchSubject subject =
                new PushgatewaySubject(List.of(BenchSubject.loopback(port)), List.of(process.pid()), usesTls);
        subject.awaitReady("/-/ready");
        return subject;
    }
}

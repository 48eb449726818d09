package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.FreePorts;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** Three members of etcd. They get each push as the value of a key, through their HTTP API, so that all subjects have the same client. */
record EtcdSubject(List<InetSocketAddress> addresses, List<Long> pids) implements Subject {
    private static final String URL = "http://127.0.0.1:";

    /** @param prefix of the command of each member */
    static Subject start(TestRun run, List<String> prefix) throws IOException, InterruptedException {
        List<Integer> peerPorts = List.of(FreePorts.take(), FreePorts.take(), FreePorts.take());
        String members = String.join(
                ",",
                peerPorts.stream()
                        .map(port -> "etcd-" + port + "=" + URL + port)
                        .toList());
        String program = ClientTools.peer("etcd").toString();
        List<InetSocketAddress> addresses = new ArrayList<>();
        List<Long> pids = new ArrayList<>();
        for (int peerPort : peerPorts) {
            String name = "etcd-" + peerPort;
            int port = FreePorts.take();
            List<String> command = new ArrayList<>(prefix);
            command.addAll(List.of(
                    program,
                    "--name=" + name,
                    "--data-dir=" + run.folder(name),
                    "--listen-client-urls=" + URL + port,
                    "--advertise-client-urls=" + URL + port,
                    "--listen-peer-urls=" + URL + peerPort,
                    "--initial-advertise-peer-urls=" + URL + peerPort,
                    "--initial-cluster=" + members,
                    "--log-level=error"));
            NodeProcess process = run.process(name, command);
            process.start();
            addresses.add(Subject.loopback(port));
            pids.add(process.pid());
        }
        Subject subject = new EtcdSubject(addresses, pids);
        subject.awaitReady("/health");
        return subject;
    }

    @Override
    public byte[] push(int group, byte[] body) {
        Base64.Encoder base64 = Base64.getEncoder();
        String json = "{\"key\":\"" + base64.encodeToString(("batch/host-" + group).getBytes(StandardCharsets.US_ASCII))
                + "\",\"value\":\"" + base64.encodeToString(body) + "\"}";
        return RawHttp.withBody("POST", "/v3/kv/put", json.getBytes(StandardCharsets.US_ASCII));
    }
}

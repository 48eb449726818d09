package dev.quorumgate.bench;

import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;

/**
 * A three-member etcd cluster to benchmark against. Each push is written as the value of a key through etcd's HTTP API,
 * so that all benchmarked servers use the same client.
 */
record EtcdSubject(List<InetSocketAddress> addresses, List<NodeProcess> processes, boolean usesTls)
        implements BenchSubject {
    private static final String URL = "http://127.0.0.1:";

    /** Starts three members, prepending {@code prefix} to each member's command line. */
    static BenchSubject start(TestRun run, List<String> prefix) throws IOException, InterruptedException {
        return startWithPrefixes(run, Collections.nCopies(3, prefix));
    }

    static EtcdSubject startWithPrefixes(TestRun run, List<List<String>> prefixes)
            throws IOException, InterruptedException {
        return start(run, prefixes, URL, List.of(), /* usesTls= */ false);
    }

    /**
     * Starts members that use TLS with clients, and mutual TLS with each other. The {@code tls} directory contains
     * their certificate.
     */
    static BenchSubject startWithTls(TestRun run, Path tls) throws IOException, InterruptedException {
        List<String> flags = List.of(
                "--cert-file=" + tls.resolve("tls.crt"),
                "--key-file=" + tls.resolve("tls.key"),
                "--peer-cert-file=" + tls.resolve("tls.crt"),
                "--peer-key-file=" + tls.resolve("tls.key"),
                "--peer-trusted-ca-file=" + tls.resolve("ca.crt"),
                "--peer-client-cert-auth");
        return start(run, Collections.nCopies(3, List.of()), "https://127.0.0.1:", flags, /* usesTls= */ true);
    }

    private static EtcdSubject start(
            TestRun run, List<List<String>> prefixes, String url, List<String> flags, boolean usesTls)
            throws IOException, InterruptedException {
        List<Integer> peerPorts = List.of(FreePorts.allocate(), FreePorts.allocate(), FreePorts.allocate());
        String members = String.join(
                ",",
                peerPorts.stream()
                        .map(port -> "etcd-" + port + "=" + url + port)
                        .toList());
        String program = ClientTools.fetchProgram("etcd").toString();
        List<InetSocketAddress> addresses = new ArrayList<>();
        List<NodeProcess> processes = new ArrayList<>();
        for (int peerPort : peerPorts) {
            String name = "etcd-" + peerPort;
            int port = FreePorts.allocate();
            List<String> command = new ArrayList<>(prefixes.get(processes.size()));
            command.addAll(List.of(
                    program,
                    "--name=" + name,
                    "--data-dir=" + run.directory(name),
                    "--listen-client-urls=" + url + port,
                    "--advertise-client-urls=" + url + port,
                    "--listen-peer-urls=" + url + peerPort,
                    "--initial-advertise-peer-urls=" + url + peerPort,
                    "--initial-cluster=" + members,
                    "--log-level=error"));
            command.addAll(flags);
            NodeProcess process = run.newProcess(name, command);
            process.start();
            addresses.add(BenchSubject.loopback(port));
            processes.add(process);
        }
        EtcdSubject subject = new EtcdSubject(addresses, processes, usesTls);
        subject.awaitReady("/health");
        return subject;
    }

    /** Returns the leader's index in {@code addresses} and {@code processes}. */
    int findLeaderIndex() throws IOException, InterruptedException {
        for (int i = 0; i < addresses.size(); i++) {
            if (new Gateway(URI.create(URL + addresses.get(i).getPort()))
                    .get("/metrics")
                    .text()
                    .contains("etcd_server_is_leader 1")) {
                return i;
            }
        }
        throw new IOException("etcd has no leader");
    }

    @Override
    public List<Long> pids() {
        return processes.stream().map(NodeProcess::pid).toList();
    }

    @Override
    public byte[] buildPush(int group, byte[] body) {
        Base64.Encoder base64 = Base64.getEncoder();
        String json = "{\"key\":\"" + base64.encodeToString(("batch/host-" + group).getBytes(StandardCharsets.US_ASCII))
                + "\",\"value\":\"" + base64.encodeToString(body) + "\"}";
        return RawHttp.buildRequest("POST", "/v3/kv/put", json.getBytes(StandardCharsets.US_ASCII));
    }
}

package dev.quorumgate.clustertests.harness;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A CA and its certificates, created with {@code quorumgate tls} as the manual describes. */
public record TlsDirectory(TestRun run, Path root) {
    /** Creates a CA, and a node certificate for {@code localhost}. */
    public static TlsDirectory create(TestRun run) throws IOException, InterruptedException {
        TlsDirectory tls = new TlsDirectory(run, run.directory("tls"));
        Cli cli = Cli.of(run, List.of());
        cli.runChecked("tls", "init", "--dir=" + tls.root);
        cli.runChecked("tls", "node", "localhost", "--dir=" + tls.root);
        return tls;
    }

    /** Returns the value for {@code --cluster.tls-dir}. */
    public Path node() {
        return root.resolve("localhost");
    }

    /** Creates an operator's certificate, and returns its directory. */
    public Path createOperator() throws IOException, InterruptedException {
        Cli.of(run, List.of()).runChecked("tls", "operator", "operator", "--dir=" + root);
        return root.resolve("operator");
    }

    /** Returns the line of {@code web.yml} that serves HTTPS with the node certificate. */
    public String webConfig() {
        return "tls_server_config: {cert_file: %1$s/tls.crt, key_file: %1$s/tls.key}\n".formatted(node());
    }
}

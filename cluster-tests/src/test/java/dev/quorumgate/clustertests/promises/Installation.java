package dev.quorumgate.clustertests.promises;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.differential.wire.HttpConnection;
import dev.quorumgate.differential.wire.Reply;
import dev.quorumgate.differential.wire.Request;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A running single node and the CLI from the same Quorumgate build. */
final class Installation {
    private final NodeAddress address = NodeAddress.onLoopback();
    private final HttpConnection connection =
            new HttpConnection(address.httpUri().getPort());
    private final List<String> serve;
    private final LoadedCli cli;
    private final Path directory;
    private boolean mayHaveRules;

    private Installation(List<String> serve, LoadedCli cli, Path directory) {
        this.serve = serve;
        this.cli = cli;
        this.directory = directory;
    }

    static Installation start(TestRun run, String name, Program program, String classPath) throws Exception {
        Installation installation = new Installation(
                program.command(run.tempDirectory(name)), new LoadedCli(classPath), run.directory(name));
        run.addCleanup(installation.cli::close);
        run.newProcess(
                        name,
                        installation.serveCommand(
                                "--cluster.node-id=n1",
                                "--cluster.initial-members=" + installation.address.toMemberSpec("n1"),
                                "--web.listen-address=" + installation.address.http(),
                                "--web.enable-admin-api",
                                "--storage.path=" + installation.directory.resolve("data"),
                                "--shutdown.delay=0s"))
                .start();
        run.addCleanup(installation.connection::close);
        Gateway gateway = new Gateway(installation.address.httpUri());
        Await.until(name + " is ready", gateway::isReady);
        return installation;
    }

    /** Returns the command line that starts a node of this build with the given flags. */
    List<String> serveCommand(String... flags) {
        return Stream.concat(serve.stream(), Stream.of(flags)).toList();
    }

    LoadedCli cli() {
        return cli;
    }

    Reply send(Request request) throws IOException {
        return connection.send(request);
    }

    /** Sends a request, and throws unless the response status is 2xx. */
    Reply sendChecked(Request request) throws IOException {
        Reply reply = send(request);
        if (reply.status() / 100 != 2) {
            throw new IOException(directory.getFileName() + " answers " + request + " with " + reply);
        }
        return reply;
    }

    /**
     * Runs a CLI command with JSON output. Replaces the placeholder {@code FILE} with a file that has the given
     * content, {@code BACKUP} with a backup file path, and {@code URL} with this node's URL.
     */
    Cli.Result runCli(String line, String content) throws IOException, ReflectiveOperationException {
        Map<String, String> placeholders = Map.of(
                "FILE", Files.writeString(directory.resolve("input"), content).toString(),
                "BACKUP", directory.resolve("backup.qgb").toString(),
                "URL", address.httpUri().toString());
        mayHaveRules |= line.startsWith("rules apply");
        boolean isOffline = line.matches("version|backup (inspect|verify) .*");
        String commandLine =
                line + " -o json" + (isOffline ? "" : " --endpoints=" + address.admin() + " --timeout=" + Cli.TIMEOUT);
        return cli.run(Stream.of(commandLine.split(" +"))
                .map(word -> placeholders.getOrDefault(word, word))
                .toArray(String[]::new));
    }

    void clearGroupsAndRules() throws IOException, ReflectiveOperationException {
        if (mayHaveRules) {
            Cli.Result result = runCli("rules apply --yes FILE", "rules: []");
            assertThat(result.exitCode()).as("%s", result).isZero();
            mayHaveRules = false;
        }
        sendChecked(Request.of("PUT", "/api/v1/admin/wipe"));
    }
}

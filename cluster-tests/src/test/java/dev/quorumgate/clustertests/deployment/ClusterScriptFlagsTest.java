package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.IsolatedHost;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: {@code scripts/cluster} passes flags to its nodes, as needed to try out a local cluster with basic auth behind
 * a load balancer.
 *
 * <p>Method: run the commands in one shell on an isolated host, where all ports are free. The directory name contains a
 * space, and a cluster without basic auth is already running.
 */
@ClusterTest
class ClusterScriptFlagsTest {
    private static final String COMMANDS = """
            echo "basic_auth_users: {batch: '$(htpasswd -nbBC 10 batch secret | cut -d: -f2)'}" > web.yml
            scripts/cluster up -- --web.config.file="$PWD/web.yml" --web.trusted-proxies=127.0.0.1
            export QUORUMGATE_1=localhost:9091 QUORUMGATE_2=localhost:9092 QUORUMGATE_3=localhost:9093 BALANCER=:9080
            haproxy -D -p haproxy.pid -f docker/haproxy.cfg
            echo "some_metric 3.14" | curl -u batch:secret --data-binary @- http://localhost:9080/metrics/job/some_job
            curl -g -u batch:secret "http://localhost:9080/metrics?collect[]=pushed"
            """;

    @Tag("long")
    @Test
    void startsClusterWithBasicAuthBehindHaProxy(TestRun run) throws Exception {
        for (String program : List.of("haproxy", "htpasswd", "curl")) {
            assumeTrue(Shell.isOnPath(program), "skipped: the program '" + program + "' is missing");
        }
        Build.publishNodeJar();
        IsolatedHost host = IsolatedHost.create(run);
        Path checkout = run.directory("a checkout");
        for (String name : List.of("scripts", "docker")) {
            Files.createSymbolicLink(checkout.resolve(name), Build.root().resolve(name));
        }
        run.addCleanup(host::killAll);

        Shell.Result result = host.runShell(
                "set -e; cd '" + checkout + "'\nscripts/cluster up\n" + COMMANDS,
                Map.of("QUORUMGATE_JAVA_OPTS", "-Xmx256m"));

        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(result.output()).contains("some_metric{instance=\"\",job=\"some_job\"} 3.14");
        assertThat(checkout.resolve("data/cluster/n1/log")).content().contains("| curl -u USER --data-binary @- ");
        Shell.Result rerun =
                host.runShell("cd '" + checkout + "'; ! scripts/cluster up -- --typo && scripts/cluster up", Map.of());
        assertThat(rerun.output()).contains("keep running with their old flags", "n1 runs already");
        Shell.Result unauthenticated =
                host.runShell("curl -s -o /dev/null -w '%{http_code}' http://localhost:9080/metrics", Map.of());
        assertThat(unauthenticated.output()).isEqualTo("401");
    }
}

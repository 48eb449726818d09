package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.LonelyHost;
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
class BalancerTrialTest {
    private static final String TRIAL = """
            echo "basic_auth_users: {batch: '$(htpasswd -nbBC 10 batch secret | cut -d: -f2)'}" > web.yml
            scripts/cluster up -- --web.config.file="$PWD/web.yml" --web.trusted-proxies=127.0.0.1
            export QUORUMGATE_1=localhost:9091 QUORUMGATE_2=localhost:9092 QUORUMGATE_3=localhost:9093 BALANCER=:9080
            haproxy -D -p haproxy.pid -f docker/haproxy.cfg
            echo "some_metric 3.14" | curl -u batch:secret --data-binary @- http://localhost:9080/metrics/job/some_job
            curl -g -u batch:secret "http://localhost:9080/metrics?collect[]=pushed"
            """;

    @Tag("long")
    @Test
    void threeNodesBehindALoadBalancerWithAPassword(TestRun run) throws Exception {
        for (String program : List.of("haproxy", "htpasswd", "curl")) {
            assumeTrue(Shell.has(program), "skipped: the program '" + program + "' is missing");
        }
        Build.publishNodeJar();
        LonelyHost host = LonelyHost.create(run);
        Path checkout = run.directory("a checkout");
        for (String name : List.of("scripts", "docker")) {
            Files.createSymbolicLink(checkout.resolve(name), Build.root().resolve(name));
        }
        run.atEnd(host::killAll);

        Shell.Result typed = host.shell(
                "set -e; cd '" + checkout + "'\nscripts/cluster up\n" + TRIAL,
                Map.of("QUORUMGATE_JAVA_OPTS", "-Xmx256m"));

        assertThat(typed.exitCode()).as(typed.output()).isZero();
        assertThat(typed.output()).contains("some_metric{instance=\"\",job=\"some_job\"} 3.14");
        assertThat(checkout.resolve("data/cluster/n1/log")).content().contains("| curl -u USER --data-binary @- ");
        Shell.Result again =
                host.shell("cd '" + checkout + "'; ! scripts/cluster up -- --typo && scripts/cluster up", Map.of());
        assertThat(again.output()).contains("keep running with their old flags", "n1 runs already");
        Shell.Result without =
                host.shell("curl -s -o /dev/null -w '%{http_code}' http://localhost:9080/metrics", Map.of());
        assertThat(without.output()).isEqualTo("401");
    }
}

package dev.quorumgate.clustertests.harness.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.OlderBuild;
import dev.quorumgate.clustertests.harness.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Builds Debian packages with {@code scripts/package}, and caches them for later tests. */
public final class DebianPackage {
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(15);

    private DebianPackage() {}

    public static Path ofThisBuild() throws IOException, InterruptedException {
        Build.publishNodeJar();
        return buildIfStale(Build.root());
    }

    public static Path ofPreviousRelease() throws IOException, InterruptedException {
        return buildIfStale(OlderBuild.previousRelease().checkout());
    }

    private static synchronized Path buildIfStale(Path checkout) throws IOException, InterruptedException {
        String script = """
                set -e; cd "$1"; output=target/debian-of-tests
                if [ ! -e $output/done ] || [ -n "$(find scripts docker node/target/quorumgate-node-*.jar -newer $output/done)" ]; then
                  rm -rf $output; mkdir -p $output
                  scripts/package --deb --unchecked --output $output
                  touch $output/done
                fi
                ls "$PWD/$output"/*.deb
                """;
        Shell.Result result = Shell.run(List.of("bash", "-c", script, "package", checkout.toString()), BUILD_TIMEOUT);
        assertThat(result.exitCode()).as(result.output()).isZero();
        List<String> lines = result.output().lines().toList();
        return Path.of(lines.get(lines.size() - 1));
    }
}

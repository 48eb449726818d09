package dev.quorumgate.clustertests.harness.shipped;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs Helm on the chart, for a release named {@code quorumgate}, without Kubernetes. */
public final class Chart {
    public static final Path DIRECTORY = Build.root().resolve("docker/helm/quorumgate");

    private Chart() {}

    public static Shell.Result lint(List<String> options) throws IOException, InterruptedException {
        return runHelm(List.of("lint"), options, "");
    }

    public static Shell.Result template(List<String> options) throws IOException, InterruptedException {
        return runHelm(List.of("template", "quorumgate"), options, "");
    }

    /** Renders the chart with the given YAML values. */
    public static Shell.Result template(String values) throws IOException, InterruptedException {
        return runHelm(List.of("template", "quorumgate"), List.of("--values=-"), values);
    }

    /** Returns the notes that Helm prints after installing the chart with the given YAML values. */
    public static String renderNotes(String values) throws IOException, InterruptedException {
        return runHelm(List.of("install", "quorumgate"), List.of("--dry-run=client", "--values=-"), values)
                .output()
                .replaceFirst("(?s).*\nNOTES:\n", "");
    }

    private static Shell.Result runHelm(List<String> subcommand, List<String> options, String input)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(ClientTools.fetchLibrary("helm").resolve("helm").toString());
        command.addAll(subcommand);
        command.add(DIRECTORY.toString());
        command.addAll(options);
        Shell.Result result = Shell.run(command, Map.of(), input);
        // Helm logs that it follows the link to haproxy.cfg.
        return new Shell.Result(result.exitCode(), result.output().replaceAll("(?m)^level=INFO .*\n", ""));
    }
}

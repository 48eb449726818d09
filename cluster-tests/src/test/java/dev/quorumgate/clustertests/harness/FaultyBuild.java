package dev.quorumgate.clustertests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Quorumgate with an injected bug: a patched copy of {@code CommandExecutor} comes first on the class path. */
public final class FaultyBuild implements Program {
    private static final String SOURCE = "node/src/main/java/dev/quorumgate/state/apply/CommandExecutor.java";
    private static final String APPLY = "public static StateTransition apply(";
    private static final String WRAPPER = """
            public static StateTransition apply(StateView view, Batch batch) {
                StateTransition step = applyCorrectly(view, batch);
                StateView next = step.next();
                %s
                return step;
            }

            private static StateTransition applyCorrectly(
            """;

    private final Path classes;

    private FaultyBuild(Path classes) {
        this.classes = classes;
    }

    /**
     * Compiles a build with an injected bug.
     *
     * @param statements Java code to run after each log entry, which can use {@code view}, {@code batch} and the
     *     resulting state view {@code next}
     */
    public static FaultyBuild compile(TestRun run, String statements) throws IOException {
        String source = Files.readString(Build.root().resolve(SOURCE));
        assertThat(source).containsOnlyOnce(APPLY);
        Path classes = run.directory("faulty");
        Path changed = Files.writeString(
                classes.resolve("CommandExecutor.java"), source.replace(APPLY, WRAPPER.formatted(statements)));
        String classPath = Stream.concat(
                        Stream.of(Build.nodeJar()),
                        Directories.listRecursively(Build.nodeJar().resolveSibling("lib")).stream())
                .map(Path::toString)
                .collect(Collectors.joining(":"));
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-d",
                                classes.toString(),
                                "-encoding",
                                "UTF-8",
                                "-cp",
                                classPath,
                                changed.toString()))
                .as("exit code of the compiler")
                .isZero();
        return new FaultyBuild(classes);
    }

    @Override
    public List<String> command(Path tempDir) {
        return command(tempDir, "serve");
    }

    /** Runs a CLI command with the injected bug. */
    public Cli.Result run(String... arguments) throws IOException, InterruptedException {
        Shell.Outputs outputs = Shell.run(new ProcessBuilder(command(classes, arguments)), "");
        return new Cli.Result(outputs.exitCode(), outputs.out(), outputs.err());
    }

    private List<String> command(Path tempDir, String... arguments) {
        List<String> command =
                new ArrayList<>(JavaCommand.of(tempDir, List.of(), classes + ":" + Build.nodeClassPath()));
        command.add(QuorumgateProgram.MAIN_CLASS);
        command.addAll(List.of(arguments));
        return command;
    }
}

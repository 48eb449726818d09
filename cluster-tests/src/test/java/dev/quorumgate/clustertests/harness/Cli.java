package dev.quorumgate.clustertests.harness;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** Runs the packaged CLI, each command in a separate process. Immutable and thread-safe. */
public final class Cli {
    /** The default command timeout, which allows for slow startup on a busy machine. */
    public static final String TIMEOUT = "60s";

    private final Path tempDir;
    private final Map<String, String> environment;

    private Cli(Path tempDir, Map<String, String> environment) {
        this.tempDir = tempDir;
        this.environment = Map.copyOf(environment);
    }

    /** The exit code, standard output and standard error of a command. */
    public record Result(int exitCode, String out, String err) {
        /** Parses standard output, which must be one JSON object. */
        public JsonObject json() {
            return JsonParser.parseString(out).getAsJsonObject();
        }

        /** Parses standard output, which must be one YAML mapping, into a JSON tree. */
        public JsonObject yaml() {
            Object tree = new Yaml(new SafeConstructor(new LoaderOptions())).load(out);
            return new GsonBuilder().serializeNulls().create().toJsonTree(tree).getAsJsonObject();
        }

        @Override
        public String toString() {
            return "exit code " + exitCode + "\n--- standard output\n" + out + "--- standard error\n" + err;
        }
    }

    /**
     * Creates a CLI that gets its endpoints from the environment.
     *
     * @param endpoints the admin addresses as {@code host:port}, or an empty list for the default
     */
    public static Cli of(TestRun run, List<String> endpoints) {
        return new Cli(
                run.tempDirectory("cli"),
                endpoints.isEmpty()
                        ? Map.of()
                        : Map.of("QUORUMGATE_ENDPOINTS", String.join(",", endpoints), "QUORUMGATE_TIMEOUT", TIMEOUT));
    }

    /** Returns a copy of this CLI with an additional environment variable. */
    public Cli withEnv(String variable, String value) {
        Map<String, String> variables = new HashMap<>(environment);
        variables.put(variable, value);
        return new Cli(tempDir, variables);
    }

    /** Runs a command without checking its exit code. */
    public Result run(String... arguments) throws IOException, InterruptedException {
        return runWithInput("", arguments);
    }

    /** Runs a command with the given standard input. */
    public Result runWithInput(String input, String... arguments) throws IOException, InterruptedException {
        return execute(buildCommand(arguments), input);
    }

    /**
     * Runs a shell command, which may call {@code quorumgate}, in a pseudo-terminal. All output is in
     * {@link Result#out}.
     *
     * @param input the user's keyboard input
     */
    public Result runInTerminal(String line, String input) throws IOException, InterruptedException {
        String function = buildCommand().stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" ", "quorumgate() { ", " \"$@\"; }; "));
        return withEnv("SHELL", "/bin/bash").execute(List.of("script", "-qec", function + line, "/dev/null"), input);
    }

    /** Returns the full command line for the arguments, without the environment. */
    public List<String> buildCommand(String... arguments) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(JavaCommand.of(tempDir, ClassArchive.jvmOptions(), Build.nodeClassPath()));
        command.add(QuorumgateProgram.MAIN_CLASS);
        command.addAll(List.of(arguments));
        return command;
    }

    private Result execute(List<String> command, String input) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(variable -> variable.matches("QUORUMGATE_.*|CI|VISUAL"));
        builder.environment().putAll(environment);
        Shell.Outputs outputs = Shell.run(builder, input);
        return new Result(outputs.exitCode(), outputs.out(), outputs.err());
    }

    /** Runs a command, and throws if its exit code is not 0. */
    public Result runChecked(String... arguments) throws IOException, InterruptedException {
        Result result = run(arguments);
        if (result.exitCode() != 0) {
            throw new IOException("quorumgate " + String.join(" ", arguments) + " ended with " + result);
        }
        return result;
    }

    /** Applies a rules document with {@code --yes}, and throws if the command fails. */
    public Result applyRules(String yaml) throws IOException, InterruptedException {
        Result result = runWithInput(yaml, "rules", "apply", "--yes", "-");
        if (result.exitCode() != 0) {
            throw new IOException("quorumgate rules apply ended with " + result);
        }
        return result;
    }
}

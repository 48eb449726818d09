package dev.quorumgate.clustertests.harness.programs;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Fetches and runs third-party clients and servers. If a program is unavailable, the test is skipped with the reason,
 * or fails in CI.
 */
public final class ClientTools {
    private static final Path CLIENTS = Build.root().resolve("cluster-tests/src/test/clients");
    private static final Set<String> compiled = new HashSet<>();

    private ClientTools() {}

    /**
     * Runs the Python push client, which uses {@code prometheus_client}.
     *
     * @param version {@code python} for Debian's version of the library, or {@code python-new} for the latest
     */
    public static Shell.Result runPythonClient(String version, ClientSettings access, String action)
            throws IOException, InterruptedException {
        String library = fetch(version);
        return Shell.run(
                List.of("python3", CLIENTS.resolve("python/push.py").toString(), access.url(), action),
                mergeEnvironment(access, Map.of("PYTHONPATH", library, "PYTHONDONTWRITEBYTECODE", "1")),
                "");
    }

    /** Parses OpenMetrics with {@code prometheus_client}, which rejects invalid text. */
    public static Shell.Result readOpenMetrics(String text) throws IOException, InterruptedException {
        String library = fetch("python");
        return Shell.run(
                List.of("python3", CLIENTS.resolve("python/openmetrics.py").toString()),
                Map.of("PYTHONPATH", library, "PYTHONDONTWRITEBYTECODE", "1"),
                text);
    }

    /** Runs the Node.js push client, which uses {@code prom-client} and {@code axios}. */
    public static Shell.Result runNodeJsClient(ClientSettings access, String action)
            throws IOException, InterruptedException {
        String libraries = fetch("node");
        return Shell.run(
                List.of("node", CLIENTS.resolve("node/push.js").toString(), access.url(), action),
                mergeEnvironment(access, Map.of("NODE_PATH", libraries)),
                "");
    }

    /** Runs the Go push client, which uses {@code client_golang}. The first call compiles the client. */
    public static Shell.Result runGoClient(ClientSettings access, String... arguments)
            throws IOException, InterruptedException {
        return runGoSource(
                CLIENTS.resolve("go/push.go"),
                access.environment(),
                Stream.concat(Stream.of(access.url()), Arrays.stream(arguments)).toList());
    }

    private static Shell.Result runGoSource(Path program, Map<String, String> environment, List<String> arguments)
            throws IOException, InterruptedException {
        Path directory = Path.of(fetch("go"));
        List<String> command =
                new ArrayList<>(List.of(directory.resolve("go/bin/go").toString(), "run", program.toString()));
        command.addAll(arguments);
        Map<String, String> variables = new HashMap<>(environment);
        variables.putAll(Map.of(
                "GOROOT", directory.resolve("go").toString(),
                "GOPATH", directory.resolve("gopath").toString(),
                "GOCACHE", Build.target().resolve("go").toString(),
                "GO111MODULE", "off",
                "CGO_ENABLED", "0"));
        return Shell.run(command, variables, "");
    }

    /** Runs a source file with the Prometheus client of its language. */
    public static Shell.Result runSource(Path source) throws IOException, InterruptedException {
        return runSource(source, Map.of());
    }

    /**
     * Runs a source file with the OpenTelemetry SDK if the source mentions OpenTelemetry, and otherwise with the
     * Prometheus client.
     */
    public static Shell.Result runSource(Path source, Map<String, String> environment)
            throws IOException, InterruptedException {
        String file = source.toString();
        if (file.endsWith(".go")) {
            return runGoSource(source, environment, List.of());
        }
        boolean isOtel = Files.readString(source).contains("opentelemetry");
        List<String> command = switch (file.substring(file.lastIndexOf('.') + 1)) {
            case "sh" -> List.of("sh", file);
            case "py" ->
                isOtel
                        ? List.of(fetch("otel-python") + "/bin/python", file)
                        : List.of("env", "PYTHONPATH=" + fetch("python-new"), "python3", "-B", file);
            case "js" -> List.of("env", "NODE_PATH=" + fetch(isOtel ? "otel-node-sdk" : "node"), "node", file);
            case "java" ->
                List.of(
                        jdkToolPath("java"),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        (isOtel ? fetch("otel-java") : Build.target() + "/clients/exporter") + "/*",
                        file);
            default -> throw new IllegalArgumentException("no client for " + file);
        };
        return Shell.run(command, environment, "");
    }

    /** Runs a Java program with the libraries that Maven has put into {@code target/clients/}. */
    public static Shell.Result runJavaClient(
            String libraries, String program, ClientSettings access, String... arguments)
            throws IOException, InterruptedException {
        Path directory = Build.target().resolve("clients").resolve(libraries);
        String classPath = directory + ":" + directory + "/*";
        compile(program, classPath, directory);
        List<String> command = Stream.concat(
                        Stream.of(
                                jdkToolPath("java"),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                classPath,
                                program,
                                access.url()),
                        Arrays.stream(arguments))
                .toList();
        return Shell.run(command, access.environment(), "");
    }

    /**
     * Returns the command, without arguments, for the default program that exports with an OpenTelemetry SDK.
     *
     * @param language {@code java}, {@code node} or {@code python}
     */
    public static List<String> otlpExporterCommand(String language) throws IOException, InterruptedException {
        return otlpExporterCommand(language, "Export");
    }

    /**
     * Returns the command for an OpenTelemetry SDK program, which is identified by its Java class name in every
     * language.
     */
    public static List<String> otlpExporterCommand(String language, String program)
            throws IOException, InterruptedException {
        String script = language + "/" + program.toLowerCase(Locale.ROOT);
        String sdk = fetch("otel-" + language);
        if (language.equals("java")) {
            Path directory = Files.createDirectories(Build.target().resolve("clients/otel"));
            String classPath = directory + ":" + sdk + "/*";
            compile(program, classPath, directory);
            return List.of(
                    jdkToolPath("java"), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classPath, program);
        }
        return language.equals("node")
                ? List.of(
                        "env",
                        "NODE_PATH=" + sdk,
                        "node",
                        CLIENTS.resolve(script + ".js").toString())
                : List.of(sdk + "/bin/python", CLIENTS.resolve(script + ".py").toString());
    }

    /** Returns the command for {@code Micrometer.java} with this argument. */
    public static List<String> micrometerCommand(String kind) throws IOException, InterruptedException {
        String jars = fetch("micrometer");
        Path directory = Files.createDirectories(Build.target().resolve("clients/micrometer"));
        String classPath = directory + ":" + jars + "/*";
        compile("Micrometer", classPath, directory);
        List<String> command =
                new ArrayList<>(List.of(jdkToolPath("java"), "-XX:TieredStopAtLevel=1", "-cp", classPath));
        if (kind.equals("agent")) {
            command.addAll(List.of(
                    "-javaagent:" + jars + "/opentelemetry-javaagent.jar",
                    "-Dotel.instrumentation.micrometer.enabled=true"));
        }
        command.addAll(List.of("Micrometer", kind));
        return command;
    }

    /** Returns the command for a Java program, such as {@code Flink}, with a fetched library, such as {@code flink}. */
    public static List<String> frameworkCommand(String library, String program, String... arguments)
            throws IOException, InterruptedException {
        Path directory =
                Files.createDirectories(Build.target().resolve("clients").resolve(library));
        String classPath = directory + ":" + fetch(library) + "/*";
        compile(program, classPath, directory);
        return Stream.concat(
                        Stream.of(jdkToolPath("java"), "-XX:TieredStopAtLevel=1", "-cp", classPath, program),
                        Arrays.stream(arguments))
                .toList();
    }

    /**
     * Returns the command for a program that forks workers, with the library {@code otel-python} or
     * {@code otel-python-new}.
     */
    public static List<String> pythonWorkersCommand(String library, String program)
            throws IOException, InterruptedException {
        return List.of(
                "env",
                "PYTHONPATH=" + fetch(library),
                fetch("otel-python") + "/bin/python",
                CLIENTS.resolve("python").resolve(program).toString());
    }

    /** Compiles a Java client once per test run, because compiling takes longer than pushing. */
    private static synchronized void compile(String program, String classPath, Path directory)
            throws IOException, InterruptedException {
        if (!compiled.contains(program)) {
            String source = CLIENTS.resolve("java").resolve(program + ".java").toString();
            Shell.runChecked(List.of(
                    jdkToolPath("javac"),
                    "-J-XX:TieredStopAtLevel=1",
                    "-encoding",
                    "UTF-8",
                    "-cp",
                    classPath,
                    "-d",
                    directory.toString(),
                    source));
            compiled.add(program);
        }
    }

    private static String jdkToolPath(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    /** Runs a shell command as a user would paste it, with the {@code URL} variable set. */
    public static Shell.Result runShell(ClientSettings access, String line) throws IOException, InterruptedException {
        assumeTrue(Shell.isOnPath("curl"), "skipped: the program 'curl' is missing");
        Map<String, String> overrides = Map.of(
                "URL", access.url(), "CURL_HOME", CLIENTS.resolve("shell").toString());
        return Shell.run(List.of("bash", "-c", "set -o pipefail\n" + line), mergeEnvironment(access, overrides), "");
    }

    /**
     * Fetches a program with {@code scripts/peers}, such as {@code prometheus}, {@code promtool} or
     * {@code pushgateway}, and returns its path.
     */
    public static Path fetchProgram(String name) throws IOException, InterruptedException {
        return fetchProgram(name, Map.of());
    }

    /** Fetches a program from the given Debian suite, and returns its path. */
    public static Path fetchDebianProgram(String suite, String name) throws IOException, InterruptedException {
        return fetchProgram(name, Map.of("QUORUMGATE_PEERS_SUITES", suite));
    }

    private static Path fetchProgram(String name, Map<String, String> environment)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("env"));
        environment.forEach((variable, value) -> command.add(variable + "=" + value));
        command.addAll(List.of(Build.root().resolve("scripts/peers").toString(), name));
        Shell.Result fetched = Shell.run(command, Duration.ofMinutes(12)); // the Collector is compiled
        Prerequisites.require(fetched.succeeded(), fetched.output().strip());
        return fetched.output()
                .lines()
                .filter(line -> line.startsWith(name + "=/"))
                .map(line -> Path.of(line.substring(name.length() + 1)))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no path of " + name + " in: " + fetched.output()));
    }

    /** Fetches a library with {@code src/test/clients/fetch}, and returns its path. */
    public static Path fetchLibrary(String name) throws IOException, InterruptedException {
        return Path.of(fetch(name));
    }

    private static String fetch(String library) throws IOException, InterruptedException {
        Shell.Result fetched = Shell.run(List.of(CLIENTS.resolve("fetch").toString(), library));
        Prerequisites.require(fetched.succeeded(), fetched.output().strip());
        return fetched.output().lines().reduce("", (first, last) -> last);
    }

    private static Map<String, String> mergeEnvironment(ClientSettings access, Map<String, String> overrides) {
        Map<String, String> variables = new HashMap<>(access.environment());
        variables.putAll(overrides);
        return variables;
    }
}

package dev.quorumgate.clustertests.harness.shipped;

import dev.quorumgate.clustertests.harness.Build;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.yaml.snakeyaml.Yaml;

/** The parsed {@code docker/compose.yaml}, for tests that run its services without Docker. */
public final class ComposeFile {
    private final Map<String, Object> document;

    private ComposeFile(Map<String, Object> document) {
        this.document = document;
    }

    /** A Compose service definition. Volumes have the form {@code FROM:TO}. */
    public record Service(
            String name,
            List<String> entrypoint,
            List<String> command,
            Map<String, String> environment,
            List<String> volumes,
            List<String> ports) {}

    public static ComposeFile read() throws IOException {
        return read(path());
    }

    static ComposeFile read(Path file) throws IOException {
        return new ComposeFile(new Yaml().load(Files.readString(file)));
    }

    public static Path path() {
        return Build.root().resolve("docker/compose.yaml");
    }

    /** Returns the whole file as nested maps and lists, for JSON schema validation. */
    public Map<String, Object> document() {
        return document;
    }

    /** Returns the services by name, in file order. */
    public Map<String, Service> services() {
        Map<String, Service> services = new LinkedHashMap<>();
        readMap(document, "services").forEach((name, each) -> services.put(name, parseService(name, asMap(each))));
        return services;
    }

    private static Service parseService(String name, Map<String, Object> definition) {
        Map<String, String> environment = new LinkedHashMap<>();
        readMap(definition, "environment")
                .forEach((variable, value) -> environment.put(variable, String.valueOf(value)));
        return new Service(
                name,
                readStringList(definition, "entrypoint"),
                readStringList(definition, "command"),
                environment,
                readStringList(definition, "volumes"),
                readStringList(definition, "ports"));
    }

    private static Map<String, Object> readMap(Map<String, Object> parent, String key) {
        return asMap(parent.getOrDefault(key, Map.of()));
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> asMap(Object value) {
        return (Map<String, Object>) value;
    }

    private static List<String> readStringList(Map<String, Object> parent, String key) {
        return ((List<?>) parent.getOrDefault(key, List.of()))
                .stream().map(each -> String.valueOf(each).replace("$$", "$")).toList();
    }
}

package dev.quorumgate.clustertests.harness.shipped;

import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * A copy of the directory {@code docker}, which also holds each named volume as a subdirectory. Nothing is mounted.
 * Instead, the mount points in a service's commands and variables are replaced by these paths.
 */
public final class ComposeProject {
    private static final String CERTIFICATES = "certificates";
    private static final String IMAGE_ENTRYPOINT = "/usr/local/bin/entrypoint";

    private final TestRun run;
    private final Path directory;

    private ComposeProject(TestRun run) {
        this.run = run;
        this.directory = run.directory("project");
    }

    public static ComposeProject copyOf(TestRun run, Path docker) throws IOException, InterruptedException {
        ComposeProject project = new ComposeProject(run);
        project.updateFrom(docker);
        return project;
    }

    /** Overwrites the files with those of another version. Volumes and additional files stay. */
    public void updateFrom(Path docker) throws IOException, InterruptedException {
        Shell.runChecked(List.of("cp", "-R", docker + "/.", directory.toString()));
    }

    /** Returns the path of a file in the project, or of a named volume. */
    public Path path(String name) {
        return directory.resolve(name).normalize();
    }

    public void edit(String file, UnaryOperator<String> change) throws IOException {
        Files.writeString(path(file), change.apply(Files.readString(path(file))));
    }

    public Map<String, ComposeFile.Service> services() {
        try {
            return ComposeFile.read(path("compose.yaml")).services();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public ComposeFile.Service service(String name) {
        return Objects.requireNonNull(services().get(name), name);
    }

    /** Runs the service that creates the certificates, if this version has it. */
    public void runCertificatesService() throws IOException, InterruptedException {
        ComposeFile.Service service = services().get(CERTIFICATES);
        if (service == null) {
            return;
        }
        for (String volume : service.volumes()) {
            Files.createDirectories(path(volume.split(":", 2)[0]));
        }
        Path temp = run.tempDirectory(CERTIFICATES);
        String launcher = Cli.of(run, List.of()).buildCommand().stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" ", "#!/bin/sh\nexec ", " \"$@\"\n"));
        Files.setPosixFilePermissions(
                Files.writeString(temp.resolve("quorumgate"), launcher), PosixFilePermissions.fromString("rwx------"));
        List<String> command =
                new ArrayList<>(List.of("env", "TMPDIR=" + temp, "PATH=" + temp + ":" + System.getenv("PATH")));
        command.addAll(localize(service, service.entrypoint()));
        Shell.runChecked(command);
    }

    /** Returns an {@code env} command that sets the variables for a service. */
    List<String> envCommand(ComposeFile.Service service, Map<String, String> environment) {
        List<String> command = new ArrayList<>(List.of("env"));
        environment.forEach((variable, value) -> command.add(variable + "=" + value));
        return localize(service, command);
    }

    /** Replaces the service's mount points. The image's entry point is dropped, because callers name the program. */
    List<String> localize(ComposeFile.Service service, List<String> words) {
        List<String> result = new ArrayList<>(words);
        result.replaceAll(word -> word.replace(IMAGE_ENTRYPOINT, ""));
        for (String volume : service.volumes()) {
            String[] parts = volume.split(":", 3);
            // Other mount points, such as /data, could match a part of the paths that are inserted here.
            if (parts[1].contains("/etc/")) {
                result.replaceAll(word -> word.replace(parts[1], path(parts[0]).toString()));
            }
        }
        return result;
    }
}

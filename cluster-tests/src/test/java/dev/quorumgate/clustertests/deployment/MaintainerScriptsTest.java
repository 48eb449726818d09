package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: the Debian maintainer scripts start, restart and stop the node at the right times, never fail because the node
 * does, and keep its data.
 *
 * <p>Method: call the scripts as dpkg does, against a temporary root directory, with stub programs that record their
 * invocations.
 */
@EnabledOnOs(OS.LINUX)
class MaintainerScriptsTest {
    private static final List<String> PROGRAMS =
            List.of("adduser", "quorumgate", "systemctl", "deb-systemd-helper", "deb-systemd-invoke");

    private final List<String> variables = new ArrayList<>();
    private Path root;
    private Path programs;
    private Path calls;

    @BeforeEach
    void createFakeSystem(@TempDir Path directory) throws IOException {
        root = Files.createDirectory(directory.resolve("root"));
        programs = Files.createDirectory(directory.resolve("programs"));
        calls = directory.resolve("calls");
        for (String program : PROGRAMS) {
            writeStub(program, "");
        }
        Files.createDirectories(root.resolve("run/systemd/system"));
        createEmptyFile("usr/share/quorumgate/etc/quorumgate/flags");
        createEmptyFile("usr/share/quorumgate/etc/default/quorumgate");
    }

    @Test
    void installDoesNotStartServiceIfStartVariableIsNo() throws Exception {
        variables.add("QUORUMGATE_START=no");
        assertThat(runAndCaptureCalls("postinst", "configure", "0.2.0"))
                .as("a running node")
                .contains("deb-systemd-invoke restart quorumgate.service");
        writeStub("systemctl", "exit 3");

        assertThat(runAndCaptureCalls("postinst", "configure", ""))
                .contains("deb-systemd-helper update-state quorumgate.service")
                .noneMatch(line -> line.startsWith("deb-systemd-invoke") || line.contains(" enable "));
    }

    @Test
    void warnsIfEarlierInstallationEnabledService() throws Exception {
        variables.add("QUORUMGATE_START=no");
        writeStub("systemctl", "exit 3");

        assertThat(runScript("postinst", "configure", "0.2.0").output()).contains("systemctl disable quorumgate");

        writeStub("deb-systemd-helper", "[ \"$2\" != is-enabled ]");

        assertThat(runScript("postinst", "configure", "0.2.0").output()).doesNotContain("disable");
    }

    @Test
    void createsOnlyMissingConfigFilesAndDeletesThemOnPurge() throws Exception {
        Path flags = Files.writeString(createEmptyFile("etc/quorumgate/flags"), "--log.level=debug");
        Path key = createEmptyFile("etc/quorumgate/tls/tls.key");

        runAndCaptureCalls("postinst", "configure", "");
        runAndCaptureCalls("postrm", "remove");

        assertThat(flags).hasContent("--log.level=debug");
        assertThat(root.resolve("etc/default/quorumgate")).exists();

        runAndCaptureCalls("postrm", "purge");

        assertThat(List.of(flags, root.resolve("etc/default/quorumgate"))).noneMatch(Files::exists);
        assertThat(key).exists();
    }

    @Test
    void startsOnInstallAndRestartsOnceOnUpgrade() throws Exception {
        assertThat(runAndCaptureCalls("postinst", "configure", ""))
                .contains("deb-systemd-invoke start quorumgate.service");
        assertThat(runAndCaptureCalls("prerm", "upgrade", "0.2.0")).isEmpty();
        assertThat(runAndCaptureCalls("postrm", "upgrade", "0.2.0")).isEmpty();

        List<String> upgraded = runAndCaptureCalls("postinst", "configure", "0.1.0");

        assertThat(upgraded)
                .containsSubsequence("quorumgate --version", "deb-systemd-invoke restart quorumgate.service")
                .filteredOn(line -> line.startsWith("deb-systemd-invoke"))
                .hasSize(1);
        assertThat(runAndCaptureCalls("postinst", "abort-upgrade", "0.2.0"))
                .contains("deb-systemd-invoke start quorumgate.service");
        assertThat(runAndCaptureCalls("postinst", "triggered", "x")).isEmpty();
    }

    @Test
    void installsEvenIfNodeCannotStart() throws Exception {
        writeStub("deb-systemd-invoke", "exit 1");
        writeStub("quorumgate", "exit 1");
        writeStub("systemctl", "[ \"$1\" != is-active ] || { echo activating; exit 3; }");

        Shell.Result installed = runScript("postinst", "configure", "");

        assertThat(installed.exitCode()).as(installed.output()).isZero();
        assertThat(installed.output()).contains("not ready yet; 'journalctl -u quorumgate' says why");
    }

    @Test
    void preparesTakeoverBeforeFirstStartAndInstallsEvenIfThatFails() throws Exception {
        createEmptyFile("etc/default/prometheus-pushgateway");
        writeStub("prepare-takeover", "exit 1");
        Files.createSymbolicLink(
                Files.createDirectories(root.resolve("usr/lib/quorumgate")).resolve("prepare-takeover"),
                programs.resolve("prepare-takeover"));

        assertThat(runAndCaptureCalls("postinst", "configure", ""))
                .containsSubsequence("prepare-takeover --install", "deb-systemd-invoke start quorumgate.service");
        assertThat(runAndCaptureCalls("postinst", "configure", "0.2.0")).doesNotContain("prepare-takeover --install");
    }

    @Test
    void installsWithoutRunningSystemd() throws Exception {
        Files.delete(root.resolve("run/systemd/system"));

        List<String> invocations = new ArrayList<>(runAndCaptureCalls("postinst", "configure", ""));
        invocations.addAll(runAndCaptureCalls("prerm", "remove"));
        invocations.addAll(runAndCaptureCalls("postrm", "remove"));

        assertThat(invocations).isNotEmpty().noneMatch(line -> line.matches("(systemctl|deb-systemd-invoke) .*"));
    }

    @Test
    void packageRemovalStopsNodeAndKeepsData() throws Exception {
        Path archive = createEmptyFile("usr/lib/quorumgate/cache/classes-1-2-3");
        Path shipped = createEmptyFile("usr/lib/quorumgate/cache/classes-4-5-6");
        Files.writeString(
                programs.resolve("dpkg-query"), "#!/bin/sh\n[ \"$2\" = /usr/lib/quorumgate/cache/classes-4-5-6 ]\n");
        assertThat(programs.resolve("dpkg-query").toFile().setExecutable(true)).isTrue();
        Path cache = createEmptyFile("var/cache/quorumgate/classes-1-2-3");
        Path data = createEmptyFile("var/lib/quorumgate/identity");

        assertThat(runAndCaptureCalls("prerm", "remove")).containsExactly("deb-systemd-invoke stop quorumgate.service");
        runAndCaptureCalls("postrm", "remove");
        assertThat(archive).doesNotExist();
        assertThat(shipped).exists();
        Shell.Result purged = runScript("postrm", "purge");

        assertThat(purged.exitCode()).isZero();
        assertThat(purged.output()).contains("to delete it: rm -r /var/lib/quorumgate");
        assertThat(cache.getParent()).doesNotExist();
        assertThat(data).exists();
        Files.delete(data);
        assertThat(runScript("postrm", "purge").output()).isEmpty();
        assertThat(data.getParent()).doesNotExist();
    }

    private Path createEmptyFile(String path) throws IOException {
        Path file = root.resolve(path);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, "");
    }

    private void writeStub(String name, String commands) throws IOException {
        Path program = programs.resolve(name);
        Files.writeString(program, "#!/bin/sh\necho \"" + name + " $*\" >>\"$CALLS\"\n" + commands + "\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
    }

    /** Runs a maintainer script, asserts that it succeeds, and returns its invocations of the stub programs. */
    private List<String> runAndCaptureCalls(String script, String... arguments) throws Exception {
        Files.deleteIfExists(calls);
        Shell.Result result = runScript(script, arguments);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return Files.exists(calls) ? Files.readAllLines(calls) : List.of();
    }

    private Shell.Result runScript(String script, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "PATH=" + programs + ":/usr/bin:/bin",
                "CALLS=" + calls,
                "DPKG_ROOT=" + root,
                "sh",
                Build.root().resolve("docker/package/debian").resolve(script).toString()));
        command.addAll(1, variables);
        command.addAll(List.of(arguments));
        return Shell.run(command);
    }
}

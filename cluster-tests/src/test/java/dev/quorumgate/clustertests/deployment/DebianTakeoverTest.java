package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a new node installed from the Debian package gets the complete persistence file of Debian's Pushgateway, or the
 * log explains why not. It is never more open than that Pushgateway.
 *
 * <p>Method: run the service's {@code prepare-takeover} script against a temporary root directory.
 * {@code scripts/try-deb} tests the real packages.
 */
@EnabledOnOs(OS.LINUX)
class DebianTakeoverTest {
    private static final String PERSISTENCE_FILE = "/var/lib/prometheus/pushgateway.data";
    private static final String PUSHGATEWAY_DEFAULTS = "/etc/default/prometheus-pushgateway";
    private static final String OWN_DEFAULTS = "/etc/default/quorumgate";
    private static final String FLAGS = "/etc/quorumgate/flags";

    @TempDir
    Path root;

    @BeforeEach
    void installFakePushgateway() throws IOException {
        write(PERSISTENCE_FILE, "groups");
        write("/bin/systemctl", "if [ $1 = cat ]; then echo \"$UNIT\"; else echo ${STATE:-inactive}; fi");
        write("/bin/quorumgate", "exit ${CHECK:-0}");
        write(OWN_DEFAULTS, "");
        write("/bin/setpriv", "shift 3; \"$@\"");
        write("/bin/chgrp", "");
    }

    @Test
    void copiesDefaultPersistenceFileForNewNode() throws Exception {
        assertThat(runPrepareTakeover(0)).contains("taking over", PERSISTENCE_FILE);

        assertThat(copiedFile()).hasContent("groups");
        assertThat(Files.getPosixFilePermissions(copiedFile())).isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
        assertThat(copiedFile().resolveSibling("environment"))
                .hasContent("QUORUMGATE_PERSISTENCE_FILE=" + copiedFile());
    }

    @Test
    void readsPersistenceFilePathFromPushgatewayFlags() throws Exception {
        write(
                PUSHGATEWAY_DEFAULTS,
                "#ARGS=--persistence.file=/old\nARGS=\"--log.level=warn \\\n  --persistence.file '/srv/pg'\"\n");
        write("/srv/pg", "other groups");

        assertThat(runPrepareTakeover(0)).contains("do not apply");
        assertThat(copiedFile()).hasContent("other groups");
    }

    @Test
    void runningPushgatewayBlocksStartupOnlyOnSamePort() throws Exception {
        assertThat(runPrepareTakeover(1, "STATE=active")).contains("uses port 9091", "systemctl disable --now");
        runPrepareTakeover(1, "STATE=deactivating", "QUORUMGATE_WEB_LISTEN_ADDRESS=127.0.0.1:9091");
        assertThat(runPrepareTakeover(0, "STATE=active", "QUORUMGATE_WEB_LISTEN_ADDRESS=:9092"))
                .contains("quorumgate import");

        assertThat(copiedFile()).doesNotExist();
    }

    @Test
    void skipsUsedDataDirectoryUnlessTakeoverWasInterrupted() throws Exception {
        write("/var/lib/quorumgate/identity", "");
        assertThat(runPrepareTakeover(0)).isEmpty();

        write("/var/lib/quorumgate/takeover", "begun\n");
        assertThat(runPrepareTakeover(0)).contains("taking over");
    }

    @Test
    void skipsTakeoverIfPersistenceFileVariableIsEmptyOrDiffers() throws Exception {
        assertThat(runPrepareTakeover(0, "QUORUMGATE_PERSISTENCE_FILE=")).isEmpty();
        assertThat(runPrepareTakeover(0, "QUORUMGATE_PERSISTENCE_FILE=/other")).isEmpty();
        assertThat(runPrepareTakeover(0, "QUORUMGATE_PERSISTENCE_FILE=" + PERSISTENCE_FILE))
                .contains("taking over");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --web.config.file=/etc/web.yml      |                                          | --web.config.file=/etc/web.yml
            --web.config.file /etc/web.yml      |                                          | --web.config.file=
            --web.listen-address=127.0.0.1:9091 |                                          | --web.listen-address=127.0.0.1:9091
            --web.listen-address 10.0.0.1:9091  |                                          | --web.listen-address=:9091
            --web.systemd-socket                |                                          | --web.listen-address=:9091
            @/etc/arguments                     |                                          | --web.listen-address=[::1]:9091
            --log.level=info                    | ExecStart=/pg --web.config.file=/web.yml | --web.config.file=
            --log.level=info                    | EnvironmentFile=-/etc/arguments          | --web.listen-address=:9091
            --log.level=info                    | IPAddressDeny=any                        | --web.listen-address=:9091
            """)
    void blocksStartupUntilOperatorDecidesOnRestriction(String arguments, String unit, String flag) throws Exception {
        write(PUSHGATEWAY_DEFAULTS, "ARGS=\"" + arguments + "\"");
        write("/etc/arguments", "--web.listen-address=[::1]:9091\n");

        assertThat(runPrepareTakeover(1, "UNIT=" + unit)).contains("more open", flag, "neither gateway is running");
        assertThat(runPrepareTakeover(1, "UNIT=" + unit, "STATE=active"))
                .contains("keep the Pushgateway running")
                .doesNotContain("disable --now");
        runPrepareTakeover(1, "UNIT=" + unit, "QUORUMGATE_PERSISTENCE_FILE=");
        assertThat(copiedFile()).doesNotExist();

        write(FLAGS, flag + "\n");
        assertThat(runPrepareTakeover(0, "UNIT=" + unit)).contains("taking over");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--web.listen-address=0.0.0.0:9091 --web.config.file=",
                "--web.listen-address=127.0.0.1:9092 --web.listen-address=[::]:9091",
                "--no-web.systemd-socket"
            })
    void takesOverFromOpenPushgateway(String arguments) throws Exception {
        write(PUSHGATEWAY_DEFAULTS, "ARGS=\"" + arguments + "\"");

        assertThat(runInstall(0)).isEmpty();
        assertThat(runPrepareTakeover(0, "UNIT=#IPAddressDeny=any")).contains("taking over");
    }

    @Test
    void installationKeepsRestrictionsForAllLaterStarts() throws Exception {
        write(
                PUSHGATEWAY_DEFAULTS,
                "ARGS='--web.listen-address=127.0.0.1:9091 --web.listen-address=[::1]:9091\n --web.config.file=/web.yml'");
        String[] kept = {
            "QUORUMGATE_WEB_LISTEN_ADDRESS=127.0.0.1:9091,[::1]:9091", "QUORUMGATE_WEB_CONFIG_FILE=/web.yml"
        };

        runInstall(0, "STATE=active");
        runInstall(0, "STATE=active");

        assertThat(ownVariables()).containsExactly(kept);
        assertThat(copiedFile()).doesNotExist();
        assertThat(runPrepareTakeover(0, kept)).contains("taking over");

        write(OWN_DEFAULTS, "");
        assertThat(runInstall(1, "CHECK=2")).contains("cannot start with these settings");
        assertThat(ownVariables()).containsExactly(kept);
    }

    @Test
    void installationCopiesNothingThatIsDecidedAmbiguousOrBesideTheNode() throws Exception {
        write(PUSHGATEWAY_DEFAULTS, "ARGS=--web.listen-address=127.0.0.1:9092");
        runInstall(0, "STATE=active");
        assertThat(runInstall(1, "UNIT=ExecStart=/pg --web.listen-address=10.0.0.1:9091"))
                .contains("systemctl cat");
        write(FLAGS, "--web.listen-address=:9091\n");
        runInstall(0);

        assertThat(ownVariables()).isEmpty();
    }

    @Test
    void honorsFlagsFileLikeEnvironmentVariables() throws Exception {
        write(PUSHGATEWAY_DEFAULTS, "ARGS=--web.config.file=/etc/web.yml");
        write(
                "/etc/quorumgate/flags",
                "#--persistence.file=\n--web.config.file=/etc/web.yml\r\n--web.listen-address=:9092\n");
        assertThat(runPrepareTakeover(0, "STATE=active")).contains("quorumgate import", "restricts its clients");
        assertThat(runPrepareTakeover(0)).contains("taking over");

        write("/etc/quorumgate/flags", "--persistence.file=\n--web.config.file=/etc/web.yml\n");
        assertThat(runPrepareTakeover(0)).isEmpty();

        write("/etc/quorumgate/flags", "--persistence.file=" + PERSISTENCE_FILE + "\n--web.config.file=/etc/web.yml\n");
        assertThat(runPrepareTakeover(1)).contains("remove --persistence.file");
    }

    @Test
    void parsesCommentsAndQuotesInFlagsFile() throws Exception {
        write("/etc/quorumgate/flags", "--log.level=info # was --persistence.file=/old\n");
        assertThat(runPrepareTakeover(0)).contains("taking over");

        write(PUSHGATEWAY_DEFAULTS, "ARGS=--web.config.file=/etc/web.yml");
        write("/etc/quorumgate/flags", "--log.level=info #later: --web.config.file=/etc/web.yml\n");
        assertThat(runPrepareTakeover(1)).contains("more open");

        write("/srv/q/identity", "");
        write("/etc/quorumgate/flags", "--storage.path = \"/srv/q\" \\\n");
        assertThat(runPrepareTakeover(0)).isEmpty();
    }

    private Path copiedFile() {
        return root.resolve("run/quorumgate-takeover/pushgateway.data");
    }

    private void write(String name, String text) throws IOException {
        Path file = Path.of(root + name);
        Files.createDirectories(file.getParent());
        Files.setPosixFilePermissions(Files.writeString(file, text), PosixFilePermissions.fromString("rwx------"));
    }

    private List<String> ownVariables() throws IOException {
        return Files.readAllLines(Path.of(root + OWN_DEFAULTS)).stream()
                .filter(line -> line.startsWith("QUORUMGATE_"))
                .toList();
    }

    private String runPrepareTakeover(int exitCode, String... variables) throws Exception {
        return runScript(List.of(), exitCode, variables);
    }

    private String runInstall(int exitCode, String... variables) throws Exception {
        return runScript(List.of("--install"), exitCode, variables);
    }

    private String runScript(List<String> arguments, int exitCode, String... variables) throws Exception {
        List<String> command =
                new ArrayList<>(List.of("env", "-i", "PATH=" + root + "/bin:/usr/bin:/bin", "DPKG_ROOT=" + root));
        command.addAll(List.of(variables));
        command.add(Build.root() + "/docker/package/debian/prepare-takeover");
        command.addAll(arguments);
        Shell.Result result = Shell.run(command);
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }
}

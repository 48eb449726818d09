package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a node's data outlives the package directory that it was started from, and its JVM options fit the machine and
 * the user's options.
 *
 * <p>Method: install {@code scripts/launcher} as a package's {@code bin/quorumgate}, with a stub {@code java} that
 * prints the storage path or its options.
 */
@EnabledOnOs(OS.LINUX)
class LauncherTest {
    private static final String JAVA = """
            #!/bin/sh
            [ "$1" = -version ] && echo 'openjdk version "17.0.1"' >&2 && exit
            for each; do case $each in -XX:AOTCacheOutput=*) : >"${each#*=}" ;; esac; done
            [ -n "$PRINT_OPTIONS" ] && echo "$@" && exit
            [ -n "$PRINT_PROCESS" ] && echo "$@ score=$(cat /proc/self/oom_score_adj)" && exec env
            echo "storage path: ${QUORUMGATE_STORAGE_PATH-${QUORUMGATE_DEFAULT_STORAGE_PATH-default}}"
            """;

    private Path parent;
    private Path home;

    @BeforeEach
    void unpack(@TempDir Path directory) throws IOException {
        parent = directory.toRealPath();
        home = Files.createDirectories(parent.resolve("quorumgate-0.1.0"));
        Files.createDirectories(home.resolve("bin"));
        Files.copy(Build.root().resolve("scripts/launcher"), home.resolve("bin/quorumgate"));
        Files.createSymbolicLink(home.resolve("bin/launcher.d"), Build.root().resolve("scripts/launcher.d"));
        Files.createFile(home.resolve("quorumgate-node.jar"));
        Files.createDirectories(home.resolve("lib"));
        Path java = Files.createDirectories(parent.resolve("java/bin")).resolve("java");
        assertThat(Files.writeString(java, JAVA).toFile().setExecutable(true)).isTrue();
    }

    @Test
    void aNodeStartedInsideThePackageKeepsItsDataBesideIt() throws Exception {
        String beside = "storage path: " + parent.resolve("quorumgate-data");

        assertThat(run(home, "serve")).contains(beside, "keeping the data in ");
        assertThat(run(home)).contains(beside);
        assertThat(run(home.resolve("bin"), "--log.level=debug")).contains(beside);
        assertThat(run(home, "serve", "--check")).contains(beside);
    }

    @Test
    void anExplicitPathWins() throws Exception {
        Files.writeString(home.resolve("flags"), "--storage.path=elsewhere\n");
        Files.writeString(home.resolve("others"), "--log.level=debug\n");

        for (String flag : List.of("--storage.path=elsewhere", "@flags")) {
            assertThat(run(home, "serve", flag)).isEqualTo("storage path: default\n");
        }
        assertThat(run(home, "serve", "@others")).contains("quorumgate-data");
        assertThat(run(List.of("QUORUMGATE_STORAGE_PATH=/there"), home, "serve"))
                .isEqualTo("storage path: /there\n");
    }

    @Test
    void everythingElseStaysUnchanged() throws Exception {
        assertThat(run(parent, "serve")).isEqualTo("storage path: default\n");
        assertThat(run(home, "status")).isEqualTo("storage path: default\n");
        assertThat(run(home, "serve", "--help")).isEqualTo("storage path: default\n");

        Files.createDirectory(home.resolve("data"));
        assertThat(run(home, "serve")).isEqualTo("storage path: default\n");
    }

    @Test
    void theHeapGrowsLessOnLargeMachines() throws Exception {
        assertThat(options(24, "max", "")).contains("-XX:GCTimeRatio=3 ");
        assertThat(options(512, "max", "")).contains("-XX:GCTimeRatio=1 ");
        assertThat(options(512, Long.toString(16L << 30), "")).contains("-XX:GCTimeRatio=5 ");

        assertThat(List.of(
                        options(8, "max", ""),
                        options(512, Long.toString(1L << 30), ""),
                        options(24, "max", "-Xmx128m"),
                        options(24, "max", "-XX:+UseZGC")))
                .allSatisfy(options -> assertThat(options)
                        .contains("-XX:+ExitOnOutOfMemoryError")
                        .doesNotContain("GCTimeRatio"));
    }

    @Test
    void theHeapFitsIntoALimitAndLeavesRoomForACommand() throws Exception {
        assertThat(options(24, Long.toString(256L << 20), ""))
                .contains("-Xmx51m", "UseSerialGC", "TieredStopAtLevel=1");
        assertThat(options(24, Long.toString(512L << 20), "")).contains("-Xmx205m", "UseG1GC");
        assertThat(options(512, Long.toString(128L << 30), "")).contains("-Xmx31744m");
        assertThat(options(24, "max", "")).contains("-Xms24m").doesNotContain("-Xmx");
        assertThat(options(24, Long.toString(256L << 20), "-XX:MaxRAMPercentage=20"))
                .contains("UseSerialGC")
                .doesNotContain("-Xmx");
        assertThat(options(24, Long.toString(256L << 20), "-XX:+UseG1GC"))
                .contains("-Xmx51m")
                .doesNotContain("Serial");
        assertThat(options(24, "max", "-Xms1g")).doesNotContain("-Xms24m");
    }

    /**
     * Without {@code GCLockerRetryAllocationCount}, concurrent compressed scrapes terminate a node that still has free
     * heap. Java 25 does not support the option.
     */
    @Test
    void anOlderJavaKeepsWaitingForACollection() throws Exception {
        assertThat(options(24, "max", "")).contains("-XX:GCLockerRetryAllocationCount=1000");

        Files.writeString(parent.resolve("java/bin/java"), JAVA.replace("17.0.1", "25.0.1"));

        assertThat(options(24, "max", "")).contains("UseCompactObjectHeaders").doesNotContain("GCLocker");
    }

    @Test
    void onlyLargeNodesGetTheOptimizingCompiler() throws Exception {
        assertThat(List.of(options(24, "max", ""), options(24, Long.toString(1L << 30), "")))
                .allMatch(options ->
                        options.contains("TieredStopAtLevel=1") && options.contains("CompileThresholdScaling"));
        assertThat(List.of(
                        options(24, Long.toString(6L << 30), ""),
                        options(24, "max", "-Xmx3g"),
                        options(24, "max", "-XX:TieredStopAtLevel=4")))
                .noneMatch(options -> options.contains("TieredStopAtLevel=1"));
    }

    @Test
    void theOptionsOfTheOperatorGetFittingOnes() throws Exception {
        assertThat(options(24, Long.toString(256L << 20), "-Xms32m")).contains("-Xmx51m");
        assertThat(options(24, Long.toString(2L << 30), "-Xms1500m")).contains("-Xmx1500m");
        assertThat(options(24, "max", "-XX:MaxHeapFreeRatio=30")).contains("-XX:MinHeapFreeRatio=10");
    }

    @Test
    void aHeapBeyondTheLimitGetsAWarning() throws Exception {
        assertThat(options(24, Long.toString(256L << 20), "-Xmx1g"))
                .contains("a heap of 1024 MiB does not fit into 256 MiB");
        assertThat(options(24, Long.toString(2L << 30), "-Xmx1g")).doesNotContain("does not fit");
    }

    @Test
    void aCommandHasRoomForTheGroupsOfANode() throws Exception {
        assertThat(options(24, Long.toString(1L << 30), "", "backup")).contains("-Xmx512m");
        assertThat(options(24, Long.toString(256L << 20), "", "backup")).doesNotContain("-Xmx");
        assertThat(options(24, Long.toString(256L << 20), "", "--check")).contains("-Xmx51m");
    }

    @Test
    void aNodeUsesAPreparedCacheAndTrainsNone() throws Exception {
        assertThat(optionsOnJava25("QUORUMGATE_CLASS_ARCHIVE=", "serve")).doesNotContain("AOTCache", "preparing");

        optionsOnJava25("QUORUMGATE_CLASS_ARCHIVE=", "prepare");

        for (String variable : List.of("QUORUMGATE_PROFILE=", "QUORUMGATE_PROFILE=throughput")) {
            assertThat(optionsOnJava25(variable, "serve"))
                    .contains("-XX:AOTCache=" + home + "/cache/", "-XX:-AOTAdapterCaching");
        }
        for (String variable : List.of("QUORUMGATE_CLASS_ARCHIVE=false", "QUORUMGATE_PROFILE=small")) {
            assertThat(optionsOnJava25(variable, "serve")).doesNotContain("AOTCache");
        }
        assertThat(optionsOnJava25("QUORUMGATE_CLASS_ARCHIVE=0", "serve")).contains("expected true or false, got '0'");
        Files.writeString(home.resolve("quorumgate-node.jar"), "another build");
        assertThat(optionsOnJava25("QUORUMGATE_CLASS_ARCHIVE=", "serve")).doesNotContain("AOTCache");
        assertThat(optionsOnJava25("QUORUMGATE_CLASS_ARCHIVE=true", "serve")).contains("-XX:AOTCache=");
    }

    @Test
    void aVariableChoosesTheProfileIfTheMemoryAllowsIt() throws Exception {
        List<String> throughput = List.of("PRINT_OPTIONS=yes", "QUORUMGATE_PROFILE=throughput");

        assertThat(optionsWith(throughput, 24, "max", "serve"))
                .contains("-Dquorumgate.profile=throughput")
                .doesNotContain("TieredStopAtLevel");
        assertThat(optionsWith(throughput, 24, Long.toString(256L << 20), "serve"))
                .contains("the profile throughput needs 500 MiB", "-Dquorumgate.profile=small", "UseSerialGC");
        assertThatThrownBy(() -> run(List.of("QUORUMGATE_PROFILE=fast"), parent, "serve"))
                .hasMessageContaining("expected burst, throughput or small, got 'fast'");
        assertThatThrownBy(() -> run(List.of("QUORUMGATE_PROFILE=fast"), parent, "serve", "--check=config"))
                .hasMessageContaining("got 'fast'");
    }

    @Test
    void onlyItsOwnVariableReplacesTheJavaOfAPackage() throws Exception {
        Path own = Files.createDirectories(home.resolve("jre/bin")).resolve("java");
        Files.writeString(own, JAVA.replace("storage path", "own Java"));
        assertThat(own.toFile().setExecutable(true)).isTrue();

        assertThat(run(parent, "status")).startsWith("own Java");
        assertThat(run(List.of("JAVA_HOME=/nowhere"), parent, "status")).startsWith("own Java");
        assertThat(run(List.of("QUORUMGATE_JAVA_HOME=" + parent.resolve("java")), parent, "status"))
                .startsWith("storage path");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bin/launcher.d", "quorumgate-node.jar", "lib"})
    void aMissingPartIsReportedInOneLine(String part) throws Exception {
        Files.delete(home.resolve(part));

        assertThat(failure()).startsWith("quorumgate: cannot read " + home.resolve(part));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"#!/missing/loader\n", "\177ELF\0\0", "#!/bin/sh\necho dl failure; echo old glibc; exit 6\n"})
    void aBrokenJreIsReportedInOneLine(String program) throws Exception {
        Path java = Files.createDirectories(home.resolve("jre/bin")).resolve("java");
        assertThat(Files.writeString(java, program).toFile().setExecutable(true))
                .isTrue();

        assertThat(failure()).contains("cannot run the bundled JRE", "QUORUMGATE_JAVA_HOME");
    }

    private String failure() throws Exception {
        Shell.Result result = Shell.run(
                List.of("env", "JAVA_HOME=" + parent.resolve("java"), "bash", home + "/bin/quorumgate", "status"));
        assertThat(result.exitCode()).isOne();
        assertThat(result.output()).hasLineCount(1);
        return result.output();
    }

    @Test
    void aWorkingLocaleIsKeptButDoesNotSortTheClassPath() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/share/i18n/locales/en_US")), "skipped: the package 'locales' is missing");
        Shell.require(List.of("localedef", "-i", "en_US", "-f", "UTF-8", parent + "/en_US.UTF-8"));
        Path lib = home.resolve("lib");
        String sorted = Files.createFile(lib.resolve("B.jar")) + ":" + Files.createFile(lib.resolve("a.jar"));

        assertThat(run(List.of("PRINT_PROCESS=yes", "LOCPATH=" + parent, "LC_ALL=en_US.UTF-8"), parent, "serve"))
                .contains(sorted, "LC_ALL=en_US.UTF-8\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"LANG=", "LANG=C", "LC_ALL=C", "LANG=xx_XX.UTF-8", "LC_PAPER=xx_XX.UTF-8"})
    void anAsciiOrMissingLocaleIsReplaced(String variable) throws Exception {
        assertThat(run(List.of("PRINT_PROCESS=yes", "LC_ALL=", "LC_CTYPE=", "LANG=C.UTF-8", variable), parent, "serve"))
                .contains("LC_ALL=C.UTF-8\n");
    }

    @Test
    void optionsBeforeACommandStartNoNode() throws Exception {
        assertThat(run(home, "--endpoints", "a.example:9192", "status")).isEqualTo("storage path: default\n");
        assertThat(run(home, "--endpoints=a.example:9192", "status")).isEqualTo("storage path: default\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "QUORUMGATE_JAVA_OPTS=-Xmx1g -Xshare:off",
                "JAVA_TOOL_OPTIONS=-Xshare:off",
                "JDK_JAVA_OPTIONS=-Xshare:auto",
                "_JAVA_OPTIONS=-XX:SharedArchiveFile=own.jsa"
            })
    void java25GetsNoArchiveIfTheUserHasDecidedOnArchives(String variable) throws Exception {
        assertThat(optionsOnJava25(variable))
                .contains("dev.quorumgate.app.Main")
                .doesNotContain("AOTCache");
    }

    @Test
    void eachLayoutOfObjectsHasItsOwnArchive() throws Exception {
        assertThat(archive("-Xmx31g")).isEqualTo(archive("")).isEqualTo(archive("-Xmx64g -Xmx512m"));
        assertThat(List.of(archive(""), archive("-Xmx32768M"), archive("-XX:+UseZGC")))
                .doesNotHaveDuplicates();
        assertThat(optionsOnJava25("QUORUMGATE_JAVA_OPTS=")).contains("aot*=off");
    }

    @Test
    void theKernelKillsACommandBeforeANode() throws Exception {
        assertThat(run(List.of("PRINT_PROCESS=yes"), parent, "status")).contains("score=1000");
        assertThat(run(List.of("PRINT_PROCESS=yes"), parent, "serve")).doesNotContain("score=1000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n"})
    void aCheckWithoutSettingsReadsThoseOfTheService(String lineEnd) throws Exception {
        List<String> service = service("""
                # QUORUMGATE_LOG_LEVEL=debug
                export QUORUMGATE_PROFILE=small
                QUORUMGATE_JAVA_OPTS=-Xss2m -javaagent:jmx.jar=9100 \\
                  -Xmx1g
                  QUORUMGATE_WEB_CORS_ORIGIN = 'https://a\\.example'
                JDK_JAVA_OPTIONS="-Da=\\\\b
                -Dc"
                QUORUMGATE_WEB_ROUTE_PREFIX="$(touch ran)\"""".replace("\n", lineEnd));

        assertThat(run(service, parent, "serve", "--check=config"))
                .contains(
                        "--check=config @" + parent + "/etc/quorumgate/flags",
                        "-Xss2m -Xmx1g",
                        "JDK_JAVA_OPTIONS=-Da=\\b -Dc\n")
                .contains(
                        "ORIGIN=https://a\\.example\n",
                        "PREFIX=$(touch ran)\n",
                        "STORAGE_PATH=" + parent + "/var/lib/quorumgate\n")
                .contains("not NAME=VALUE: export QUORUMGATE_PROFILE", "-javaagent:jmx.jar is not checked")
                .doesNotContain("LOG_LEVEL", "jmx.jar=9100", "=small");
    }

    @Test
    void aCheckReadsAContinuedLastLineWithoutANewline() throws Exception {
        assertThat(run(service("ARGS=\"-a \\\n-b\""), parent, "--check")).contains("ARGS=-a -b\n");
    }

    @Test
    void aCheckSeesArgsUnlessTheUnitUsesThem() throws Exception {
        List<String> service = new ArrayList<>(service("ARGS=\"--web.config.file=web.yml\"\n"));
        assertThat(run(service, parent, "--check=config")).contains("ARGS=--web.config.file=web.yml\n");

        Path systemctl = Files.writeString(parent.resolve("systemctl"), "#!/bin/sh\necho 'ExecStart=serve $ARGS'\n");
        assertThat(systemctl.toFile().setExecutable(true)).isTrue();
        service.add("PATH=" + parent + ":/usr/bin:/bin");
        assertThat(run(service, parent, "--check=config")).doesNotContain("ARGS=");
    }

    @Test
    void aCheckAsksForTheFileOfFlagsOnlyIfTheServiceNeedsIt() throws Exception {
        List<String> service = service("");
        Files.delete(parent.resolve("etc/quorumgate/flags"));
        assertThat(run(service, parent, "--check")).as("without a unit").doesNotContain("/flags");

        installUnit("usr/lib", "serve @/etc/quorumgate/flags");
        assertThat(run(service, parent, "--check")).contains("/flags");

        installUnit("etc", "serve");
        assertThat(run(service, parent, "--check")).as("with an earlier unit").doesNotContain("/flags");
    }

    private void installUnit(String prefix, String arguments) throws IOException {
        Path units = Files.createDirectories(parent.resolve(prefix).resolve("systemd/system"));
        Files.writeString(units.resolve("quorumgate.service"), "ExecStart=quorumgate " + arguments + "\n");
    }

    @Test
    void aCommandGetsOnlyTheAddressesOfTheServiceAndAnotherNodeGetsNothing() throws Exception {
        List<String> service = service("QUORUMGATE_JAVA_OPTS=-Xmx9g\nQUORUMGATE_CLUSTER_TLS_DIR=/tls\n");

        assertThat(run(service, parent, "status"))
                .contains("QUORUMGATE_CLUSTER_TLS_DIR=/tls", "QUORUMGATE_SERVICE_FLAGS=")
                .doesNotContain("-Xmx9g");
        for (String own : List.of(
                run(service, parent, "serve"),
                run(service, parent, "serve", "--check", "--log.level=debug"),
                run(
                        Stream.concat(service.stream(), Stream.of("QUORUMGATE_LOG_LEVEL=debug"))
                                .toList(),
                        parent,
                        "--check"))) {
            assertThat(own).doesNotContain("/tls", "/etc/quorumgate/flags");
        }
    }

    @Test
    void anOptionOfAnotherCommandIsNoCheckOfTheSettings() throws Exception {
        List<String> service = service("QUORUMGATE_CLUSTER_TLS_DIR=/tls\n");

        assertThat(run(service, home, "job", "retire", "backup", "--check", "{job=\"backup\"}"))
                .contains("QUORUMGATE_CLUSTER_TLS_DIR=/tls", "QUORUMGATE_SERVICE_FLAGS=")
                .doesNotContain("checking", "keeping the data");
    }

    /**
     * Writes the systemd service's settings files, and returns the {@code env} arguments with which the launcher finds
     * them.
     */
    private List<String> service(String variables) throws IOException {
        Files.createFile(
                Files.createDirectories(parent.resolve("etc/quorumgate")).resolve("flags"));
        Files.writeString(Files.createDirectories(parent.resolve("etc/default")).resolve("quorumgate"), variables);
        return List.of(
                "env",
                "-i",
                "PATH=/usr/bin:/bin",
                "JAVA_HOME=" + parent.resolve("java"),
                "PRINT_PROCESS=yes",
                "DPKG_ROOT=" + parent);
    }

    private String archive(String given) throws Exception {
        return Stream.of(optionsOnJava25("QUORUMGATE_JAVA_OPTS=" + given).split("\\s"))
                .filter(option -> option.startsWith("-XX:AOTCache="))
                .findFirst()
                .orElseThrow();
    }

    private String optionsOnJava25(String variable) throws Exception {
        return optionsOnJava25(variable, "status");
    }

    private String optionsOnJava25(String variable, String command) throws Exception {
        Files.writeString(parent.resolve("java/release"), "JAVA_VERSION=\"25\"\n");
        return run(List.of("PRINT_OPTIONS=yes", variable), parent, command);
    }

    /**
     * Returns the JVM options that the launcher chooses for a node, in a namespace with the given physical memory and
     * cgroup memory limit.
     */
    private String options(long gibibytes, String limit, String given) throws Exception {
        return options(gibibytes, limit, given, "serve");
    }

    private String options(long gibibytes, String limit, String given, String argument) throws Exception {
        return optionsWith(List.of("PRINT_OPTIONS=yes", "QUORUMGATE_JAVA_OPTS=" + given), gibibytes, limit, argument);
    }

    private String optionsWith(List<String> variables, long gibibytes, String limit, String argument) throws Exception {
        assumeTrue(Shell.run(List.of("unshare", "-rm", "true")).succeeded(), "skipped: there are no user namespaces");
        Files.writeString(parent.resolve("meminfo"), "MemTotal: " + (gibibytes << 20) + " kB\n");
        Files.writeString(Files.createDirectories(parent.resolve("cgroup")).resolve("memory.max"), limit + "\n");
        String mounted = "mount --bind meminfo /proc/meminfo && mount --bind cgroup /sys/fs/cgroup && exec \"$@\"";
        List<String> forEnv = new ArrayList<>(variables);
        forEnv.addAll(List.of("unshare", "-rm", "sh", "-c", mounted, "sh"));
        return run(forEnv, parent, argument);
    }

    private String run(Path directory, String... arguments) throws Exception {
        return run(List.of(), directory, arguments);
    }

    private String run(List<String> forEnv, Path directory, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "-u",
                "QUORUMGATE_STORAGE_PATH",
                "-C",
                directory.toString(),
                "JAVA_HOME=" + parent.resolve("java")));
        command.addAll(forEnv);
        command.addAll(List.of("bash", home.resolve("bin/quorumgate").toString()));
        command.addAll(List.of(arguments));
        return Shell.require(command);
    }
}

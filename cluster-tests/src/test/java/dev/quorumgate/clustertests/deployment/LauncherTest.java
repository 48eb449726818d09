package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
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
 * <p>Method: install {@code docker/package/launcher} as a package's {@code bin/quorumgate}, with a stub {@code java}
 * that prints the storage path or its options.
 */
@EnabledOnOs(OS.LINUX)
class LauncherTest {
    private static final String JAVA_STUB = """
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
    void createFakePackage(@TempDir Path directory) throws IOException {
        parent = directory.toRealPath();
        home = Files.createDirectories(parent.resolve("quorumgate-0.1.0"));
        Files.createDirectories(home.resolve("bin"));
        Files.copy(Build.root().resolve("docker/package/launcher"), home.resolve("bin/quorumgate"));
        Files.createSymbolicLink(home.resolve("bin/launcher.d"), Build.root().resolve("docker/package/launcher.d"));
        Files.createFile(home.resolve("quorumgate-node.jar"));
        Files.createDirectories(home.resolve("lib"));
        Path java = Files.createDirectories(parent.resolve("java/bin")).resolve("java");
        assertThat(Files.writeString(java, JAVA_STUB).toFile().setExecutable(true))
                .isTrue();
    }

    @Test
    void nodeStartedInPackageDirectoryStoresDataInSiblingDirectory() throws Exception {
        String expected = "storage path: " + parent.resolve("quorumgate-data");

        assertThat(runLauncher(home, "serve")).contains(expected, "keeping the data in ");
        assertThat(runLauncher(home)).contains(expected);
        assertThat(runLauncher(home.resolve("bin"), "--log.level=debug")).contains(expected);
        assertThat(runLauncher(home, "serve", "--check")).contains(expected);
    }

    @Test
    void explicitStoragePathTakesPrecedence() throws Exception {
        Files.writeString(home.resolve("flags"), "--storage.path=elsewhere\n");
        Files.writeString(home.resolve("others"), "--log.level=debug\n");

        for (String flag : List.of("--storage.path=elsewhere", "@flags")) {
            assertThat(runLauncher(home, "serve", flag)).isEqualTo("storage path: default\n");
        }
        assertThat(runLauncher(home, "serve", "@others")).contains("quorumgate-data");
        assertThat(runLauncher(List.of("QUORUMGATE_STORAGE_PATH=/there"), home, "serve"))
                .isEqualTo("storage path: /there\n");
    }

    @Test
    void keepsDefaultStoragePathUnlessNewNodeStartsInPackage() throws Exception {
        assertThat(runLauncher(parent, "serve")).isEqualTo("storage path: default\n");
        assertThat(runLauncher(home, "status")).isEqualTo("storage path: default\n");
        assertThat(runLauncher(home, "serve", "--help")).isEqualTo("storage path: default\n");

        Files.createDirectory(home.resolve("data"));
        assertThat(runLauncher(home, "serve")).isEqualTo("storage path: default\n");
    }

    @Test
    void lowersGcTimeRatioOnLargeMachines() throws Exception {
        assertThat(captureJvmOptions(24, "max", "")).contains("-XX:GCTimeRatio=3 ");
        assertThat(captureJvmOptions(512, "max", "")).contains("-XX:GCTimeRatio=1 ");
        assertThat(captureJvmOptions(512, Long.toString(16L << 30), "")).contains("-XX:GCTimeRatio=5 ");

        assertThat(List.of(
                        captureJvmOptions(8, "max", ""),
                        captureJvmOptions(512, Long.toString(1L << 30), ""),
                        captureJvmOptions(24, "max", "-Xmx128m"),
                        captureJvmOptions(24, "max", "-XX:+UseZGC")))
                .allSatisfy(options -> assertThat(options)
                        .contains("-XX:+ExitOnOutOfMemoryError")
                        .doesNotContain("GCTimeRatio"));
    }

    @Test
    void derivesHeapSizeAndCollectorFromMemoryLimit() throws Exception {
        assertThat(captureJvmOptions(24, Long.toString(256L << 20), ""))
                .contains("-Xmx51m", "UseSerialGC", "TieredStopAtLevel=1");
        assertThat(captureJvmOptions(24, Long.toString(512L << 20), "")).contains("-Xmx205m", "UseG1GC");
        assertThat(captureJvmOptions(512, Long.toString(128L << 30), "")).contains("-Xmx31744m");
        assertThat(captureJvmOptions(24, "max", "")).contains("-Xms24m").doesNotContain("-Xmx");
        assertThat(captureJvmOptions(24, Long.toString(256L << 20), "-XX:MaxRAMPercentage=20"))
                .contains("UseSerialGC")
                .doesNotContain("-Xmx");
        assertThat(captureJvmOptions(24, Long.toString(256L << 20), "-XX:+UseG1GC"))
                .contains("-Xmx51m")
                .doesNotContain("Serial");
        assertThat(captureJvmOptions(24, "max", "-Xms1g")).doesNotContain("-Xms24m");
    }

    /**
     * Without {@code GCLockerRetryAllocationCount}, concurrent compressed scrapes terminate a node that still has free
     * heap. Java 25 does not support the option.
     */
    @Test
    void setsGcLockerRetryCountOnJava17ButNotJava25() throws Exception {
        assertThat(captureJvmOptions(24, "max", "")).contains("-XX:GCLockerRetryAllocationCount=1000");

        Files.writeString(parent.resolve("java/bin/java"), JAVA_STUB.replace("17.0.1", "25.0.1"));

        assertThat(captureJvmOptions(24, "max", ""))
                .contains("UseCompactObjectHeaders")
                .doesNotContain("GCLocker");
    }

    @Test
    void asksJava27ForAtMostTwoCompilerThreads() throws Exception {
        Files.writeString(parent.resolve("java/bin/java"), JAVA_STUB.replace("17.0.1", "27"));

        for (String profile : List.of("burst", "throughput", "small")) {
            assertThat(runLauncher(List.of("PRINT_OPTIONS=yes", "QUORUMGATE_PROFILE=" + profile), parent, "serve"))
                    .contains("-Dquorumgate.profile=" + profile)
                    .doesNotContainPattern("CICompilerCount=(?!2 )");
        }
    }

    @Test
    void enablesC2WithSystemJavaOnlyForLargeHeapOrOnRequest() throws Exception {
        assertThat(List.of(captureJvmOptions(24, "max", ""), captureJvmOptions(24, Long.toString(1L << 30), "")))
                .allMatch(options ->
                        options.contains("TieredStopAtLevel=1") && options.contains("CompileThresholdScaling"));
        assertThat(List.of(
                        captureJvmOptions(24, Long.toString(6L << 30), ""),
                        captureJvmOptions(24, "max", "-Xmx3g"),
                        captureJvmOptions(24, "max", "-XX:TieredStopAtLevel=4")))
                .noneMatch(options -> options.contains("TieredStopAtLevel=1"));
    }

    @Test
    void defaultsToThroughputWithBundledJreTwoCpusAndOneGibibyte() throws Exception {
        assumeTrue(Runtime.getRuntime().availableProcessors() >= 2, "skipped: this machine has one CPU");
        Path bundledJava = Files.createDirectories(home.resolve("jre/bin")).resolve("java");
        Files.writeString(bundledJava, JAVA_STUB.replace("17.0.1", "25.0.1"));
        Files.writeString(home.resolve("jre/release"), "JAVA_VERSION=\"25.0.1\"\n");
        assertThat(bundledJava.toFile().setExecutable(true)).isTrue();
        String gibibyte = Long.toString(1L << 30);
        String burst = "-Dquorumgate.profile=burst";
        assertThat(captureJvmOptions(24, gibibyte, "")).as("without a cache").contains(burst);

        runLauncher(parent, "prepare");

        assertThat(List.of(captureJvmOptions(24, gibibyte, ""), captureJvmOptions(2, "max", "")))
                .allSatisfy(options -> assertThat(options).contains("profile=throughput", "-Dquorumgate.c2Nice=10"));
        assertThat(captureJvmOptions(24, Long.toString(600L << 20), "")).contains(burst);
        assertThat(captureJvmOptions(24, gibibyte, "-javaagent:jmx.jar")).contains(burst);
        assertThat(captureJvmOptions(24, gibibyte, "-XX:TieredStopAtLevel=1")).contains(burst);
        for (String variable : List.of("QUORUMGATE_CLASS_ARCHIVE=false", pathWithForbiddenRenice())) {
            assertThat(captureJvmOptionsWithEnv(List.of("PRINT_OPTIONS=yes", variable), 24, gibibyte, "serve"))
                    .contains(burst);
        }
        Files.writeString(parent.resolve("cgroup/cpu.max"), "150000 100000\n");
        assertThat(captureJvmOptions(24, gibibyte, "")).contains(burst);
        Files.writeString(parent.resolve("cgroup/cpu.max"), "200000 100000\n");
        assertThat(captureJvmOptions(24, gibibyte, "")).contains("profile=throughput");
        Files.setLastModifiedTime(home.resolve("quorumgate-node.jar"), FileTime.fromMillis(0));
        assertThat(captureJvmOptions(24, gibibyte, "")).as("after a copy").contains(burst);
    }

    @Test
    void startsFewerC2ThreadsIfTheirPriorityCannotBeLowered() throws Exception {
        List<String> variables =
                List.of("PRINT_OPTIONS=yes", "QUORUMGATE_PROFILE=throughput", pathWithForbiddenRenice());

        assertThat(runLauncher(variables, parent, "serve"))
                .contains("CICompilerCount=6")
                .doesNotContain("c2Nice");
    }

    private String pathWithForbiddenRenice() throws IOException {
        Path renice = Files.createDirectories(parent.resolve("sandbox")).resolve("renice");
        assertThat(Files.writeString(renice, "#!/bin/sh\nexit 1\n").toFile().setExecutable(true))
                .isTrue();
        return "PATH=" + renice.getParent() + ":" + System.getenv("PATH");
    }

    @Test
    void adaptsDefaultHeapOptionsToUserOptions() throws Exception {
        assertThat(captureJvmOptions(24, Long.toString(256L << 20), "-Xms32m")).contains("-Xmx51m");
        assertThat(captureJvmOptions(24, Long.toString(2L << 30), "-Xms1500m")).contains("-Xmx1500m");
        assertThat(captureJvmOptions(24, "max", "-XX:MaxHeapFreeRatio=30")).contains("-XX:MinHeapFreeRatio=10");
    }

    @Test
    void warnsIfHeapExceedsMemoryLimit() throws Exception {
        assertThat(captureJvmOptions(24, Long.toString(256L << 20), "-Xmx1g"))
                .contains("a heap of 1024 MiB does not fit into 256 MiB");
        assertThat(captureJvmOptions(24, Long.toString(2L << 30), "-Xmx1g")).doesNotContain("does not fit");
    }

    @Test
    void sizesCliHeapFromMemoryLimit() throws Exception {
        assertThat(captureJvmOptions(24, Long.toString(1L << 30), "", "backup")).contains("-Xmx512m");
        assertThat(captureJvmOptions(24, Long.toString(256L << 20), "", "backup"))
                .doesNotContain("-Xmx");
        assertThat(captureJvmOptions(24, Long.toString(256L << 20), "", "--check"))
                .contains("-Xmx51m");
    }

    @Test
    void nodeUsesPreparedAotCacheButCreatesNoneByDefault() throws Exception {
        assertThat(captureJava25Options("QUORUMGATE_CLASS_ARCHIVE=", "serve")).doesNotContain("AOTCache", "preparing");

        captureJava25Options("QUORUMGATE_CLASS_ARCHIVE=", "prepare");

        for (String variable : List.of("QUORUMGATE_PROFILE=", "QUORUMGATE_PROFILE=throughput")) {
            assertThat(captureJava25Options(variable, "serve"))
                    .contains("-XX:AOTCache=" + home + "/cache/", "-XX:-AOTAdapterCaching");
        }
        for (String variable : List.of("QUORUMGATE_CLASS_ARCHIVE=false", "QUORUMGATE_PROFILE=small")) {
            assertThat(captureJava25Options(variable, "serve")).doesNotContain("AOTCache");
        }
        assertThat(captureJava25Options("QUORUMGATE_CLASS_ARCHIVE=0", "serve"))
                .contains("expected true or false, got '0'");
        Files.writeString(home.resolve("quorumgate-node.jar"), "another build");
        assertThat(captureJava25Options("QUORUMGATE_CLASS_ARCHIVE=", "serve")).doesNotContain("AOTCache");
        assertThat(captureJava25Options("QUORUMGATE_CLASS_ARCHIVE=true", "serve"))
                .contains("-XX:AOTCache=");
    }

    @Test
    void honorsProfileVariableIfMemorySuffices() throws Exception {
        List<String> throughput = List.of("PRINT_OPTIONS=yes", "QUORUMGATE_PROFILE=throughput");

        assertThat(captureJvmOptionsWithEnv(throughput, 24, "max", "serve"))
                .contains("-Dquorumgate.profile=throughput")
                .doesNotContain("TieredStopAtLevel");
        assertThat(captureJvmOptionsWithEnv(throughput, 24, Long.toString(256L << 20), "serve"))
                .contains("the profile throughput needs 500 MiB", "-Dquorumgate.profile=small", "UseSerialGC");
        assertThatThrownBy(() -> runLauncher(List.of("QUORUMGATE_PROFILE=fast"), parent, "serve"))
                .hasMessageContaining("expected burst, throughput or small, got 'fast'");
        assertThatThrownBy(() -> runLauncher(List.of("QUORUMGATE_PROFILE=fast"), parent, "serve", "--check=config"))
                .hasMessageContaining("got 'fast'");
    }

    @Test
    void onlyQuorumgateJavaHomeOverridesBundledJre() throws Exception {
        Path bundledJava = Files.createDirectories(home.resolve("jre/bin")).resolve("java");
        Files.writeString(bundledJava, JAVA_STUB.replace("storage path", "own Java"));
        assertThat(bundledJava.toFile().setExecutable(true)).isTrue();

        assertThat(runLauncher(parent, "status")).startsWith("own Java");
        assertThat(runLauncher(List.of("JAVA_HOME=/nowhere"), parent, "status")).startsWith("own Java");
        assertThat(runLauncher(List.of("QUORUMGATE_JAVA_HOME=" + parent.resolve("java")), parent, "status"))
                .startsWith("storage path");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bin/launcher.d", "quorumgate-node.jar", "lib"})
    void reportsMissingPackageFileInOneLine(String file) throws Exception {
        Files.delete(home.resolve(file));

        assertThat(runExpectingFailure()).startsWith("quorumgate: cannot read " + home.resolve(file));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"#!/missing/loader\n", "\177ELF\0\0", "#!/bin/sh\necho dl failure; echo old glibc; exit 6\n"})
    void reportsBrokenJreInOneLine(String program) throws Exception {
        Path java = Files.createDirectories(home.resolve("jre/bin")).resolve("java");
        assertThat(Files.writeString(java, program).toFile().setExecutable(true))
                .isTrue();

        assertThat(runExpectingFailure()).contains("cannot run the bundled JRE", "QUORUMGATE_JAVA_HOME");
    }

    private String runExpectingFailure() throws Exception {
        Shell.Result result = Shell.run(
                List.of("env", "JAVA_HOME=" + parent.resolve("java"), "bash", home + "/bin/quorumgate", "status"));
        assertThat(result.exitCode()).isOne();
        assertThat(result.output()).hasLineCount(1);
        return result.output();
    }

    @Test
    void configCheckReadsServiceSettingsInTurkishLocale() throws Exception {
        List<String> variables =
                new ArrayList<>(writeServiceSettings("QUORUMGATE_CLUSTER_NODE_İD=a\nQUORUMGATE_LIMIT_GROUPS=7\n"));
        variables.addAll(TurkishLocale.compile(parent));

        assertThat(runLauncher(variables, parent, "serve", "--check=config"))
                .contains("--check=config @", "QUORUMGATE_LIMIT_GROUPS=7\n");
    }

    @Test
    void keepsUtf8LocaleWithoutChangingClassPathOrder() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/share/i18n/locales/en_US")), "skipped: the package 'locales' is missing");
        Shell.runChecked(List.of("localedef", "-i", "en_US", "-f", "UTF-8", parent + "/en_US.UTF-8"));
        Path lib = home.resolve("lib");
        String sorted = Files.createFile(lib.resolve("B.jar")) + ":" + Files.createFile(lib.resolve("a.jar"));

        assertThat(runLauncher(
                        List.of("PRINT_PROCESS=yes", "LOCPATH=" + parent, "LC_ALL=en_US.UTF-8"), parent, "serve"))
                .contains(sorted, "LC_ALL=en_US.UTF-8\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"LANG=", "LANG=C", "LC_ALL=C", "LANG=xx_XX.UTF-8", "LC_PAPER=xx_XX.UTF-8"})
    void replacesAsciiOrMissingLocaleWithUtf8(String variable) throws Exception {
        assertThat(runLauncher(
                        List.of("PRINT_PROCESS=yes", "LC_ALL=", "LC_CTYPE=", "LANG=C.UTF-8", variable),
                        parent,
                        "serve"))
                .contains("LC_ALL=C.UTF-8\n");
    }

    @Test
    void optionsBeforeCliCommandDoNotStartNode() throws Exception {
        assertThat(runLauncher(home, "--endpoints", "a.example:9192", "status")).isEqualTo("storage path: default\n");
        assertThat(runLauncher(home, "--endpoints=a.example:9192", "status")).isEqualTo("storage path: default\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "QUORUMGATE_JAVA_OPTS=-Xmx1g -Xshare:off",
                "JAVA_TOOL_OPTIONS=-Xshare:off",
                "JDK_JAVA_OPTIONS=-Xshare:auto",
                "_JAVA_OPTIONS=-XX:SharedArchiveFile=own.jsa"
            })
    void skipsAotCacheIfUserSetsClassDataSharingOptions(String variable) throws Exception {
        assertThat(captureJava25Options(variable))
                .contains("dev.quorumgate.app.Main")
                .doesNotContain("AOTCache");
    }

    @Test
    void usesSeparateAotCachePerObjectLayout() throws Exception {
        assertThat(findAotCacheOption("-Xmx31g"))
                .isEqualTo(findAotCacheOption(""))
                .isEqualTo(findAotCacheOption("-Xmx64g -Xmx512m"));
        assertThat(List.of(findAotCacheOption(""), findAotCacheOption("-Xmx32768M"), findAotCacheOption("-XX:+UseZGC")))
                .doesNotHaveDuplicates();
        assertThat(captureJava25Options("QUORUMGATE_JAVA_OPTS=")).contains("aot*=off");
    }

    @Test
    void raisesOomScoreForCliCommandsButNotNodes() throws Exception {
        assertThat(runLauncher(List.of("PRINT_PROCESS=yes"), parent, "status")).contains("score=1000");
        assertThat(runLauncher(List.of("PRINT_PROCESS=yes"), parent, "serve")).doesNotContain("score=1000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n"})
    void configCheckWithoutFlagsReadsServiceSettings(String lineEnd) throws Exception {
        List<String> serviceEnv = writeServiceSettings("""
                # QUORUMGATE_LOG_LEVEL=debug
                export QUORUMGATE_PROFILE=small
                QUORUMGATE_JAVA_OPTS=-Xss2m -javaagent:jmx.jar=9100 \\
                  -Xmx1g
                  QUORUMGATE_WEB_CORS_ORIGIN = 'https://a\\.example'
                JDK_JAVA_OPTIONS="-Da=\\\\b
                -Dc"
                QUORUMGATE_WEB_ROUTE_PREFIX="$(touch ran)\"""".replace("\n", lineEnd));

        assertThat(runLauncher(serviceEnv, parent, "serve", "--check=config"))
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
    void configCheckReadsContinuedLastLineWithoutNewline() throws Exception {
        assertThat(runLauncher(writeServiceSettings("ARGS=\"-a \\\n-b\""), parent, "--check"))
                .contains("ARGS=-a -b\n");
    }

    @Test
    void configCheckGetsArgsVariableUnlessSystemdUnitUsesArgs() throws Exception {
        List<String> serviceEnv = new ArrayList<>(writeServiceSettings("ARGS=\"--web.config.file=web.yml\"\n"));
        assertThat(runLauncher(serviceEnv, parent, "--check=config")).contains("ARGS=--web.config.file=web.yml\n");

        Path systemctl = Files.writeString(parent.resolve("systemctl"), "#!/bin/sh\necho 'ExecStart=serve $ARGS'\n");
        assertThat(systemctl.toFile().setExecutable(true)).isTrue();
        serviceEnv.add("PATH=" + parent + ":/usr/bin:/bin");
        assertThat(runLauncher(serviceEnv, parent, "--check=config")).doesNotContain("ARGS=");
    }

    @Test
    void configCheckRequiresFlagsFileAsSystemdUnitDoes() throws Exception {
        List<String> serviceEnv = writeServiceSettings("");
        Files.delete(parent.resolve("etc/quorumgate/flags"));

        assertThat(runLauncher(serviceEnv, parent, "--check")).contains("@" + parent + "/etc/quorumgate/flags");
    }

    @Test
    void serviceConnectionSettingsApplyToCliButNotOtherNodes() throws Exception {
        List<String> serviceEnv =
                writeServiceSettings("QUORUMGATE_JAVA_OPTS=-Xmx9g\nQUORUMGATE_CLUSTER_TLS_DIR=/tls\n");

        assertThat(runLauncher(serviceEnv, parent, "status"))
                .contains("QUORUMGATE_CLUSTER_TLS_DIR=/tls", "QUORUMGATE_SERVICE_FLAGS=")
                .doesNotContain("-Xmx9g");
        for (String output : List.of(
                runLauncher(serviceEnv, parent, "serve"),
                runLauncher(serviceEnv, parent, "serve", "--check", "--log.level=debug"),
                runLauncher(
                        Stream.concat(serviceEnv.stream(), Stream.of("QUORUMGATE_LOG_LEVEL=debug"))
                                .toList(),
                        parent,
                        "--check"))) {
            assertThat(output).doesNotContain("/tls", "/etc/quorumgate/flags");
        }
    }

    @Test
    void checkOptionOfJobRetireDoesNotTriggerConfigCheck() throws Exception {
        List<String> serviceEnv = writeServiceSettings("QUORUMGATE_CLUSTER_TLS_DIR=/tls\n");

        assertThat(runLauncher(serviceEnv, home, "job", "retire", "backup", "--check", "{job=\"backup\"}"))
                .contains("QUORUMGATE_CLUSTER_TLS_DIR=/tls", "QUORUMGATE_SERVICE_FLAGS=")
                .doesNotContain("checking", "keeping the data");
    }

    /**
     * Writes the systemd service's settings files, and returns the {@code env} arguments with which the launcher finds
     * them.
     */
    private List<String> writeServiceSettings(String variables) throws IOException {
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

    private String findAotCacheOption(String userOptions) throws Exception {
        return Stream.of(captureJava25Options("QUORUMGATE_JAVA_OPTS=" + userOptions)
                        .split("\\s"))
                .filter(option -> option.startsWith("-XX:AOTCache="))
                .findFirst()
                .orElseThrow();
    }

    private String captureJava25Options(String variable) throws Exception {
        return captureJava25Options(variable, "status");
    }

    private String captureJava25Options(String variable, String command) throws Exception {
        Files.writeString(parent.resolve("java/release"), "JAVA_VERSION=\"25\"\n");
        return runLauncher(List.of("PRINT_OPTIONS=yes", variable), parent, command);
    }

    /**
     * Returns the JVM options that the launcher chooses for a node, in a namespace with the given physical memory and
     * cgroup memory limit.
     */
    private String captureJvmOptions(long gibibytes, String limit, String userOptions) throws Exception {
        return captureJvmOptions(gibibytes, limit, userOptions, "serve");
    }

    private String captureJvmOptions(long gibibytes, String limit, String userOptions, String argument)
            throws Exception {
        return captureJvmOptionsWithEnv(
                List.of("PRINT_OPTIONS=yes", "QUORUMGATE_JAVA_OPTS=" + userOptions), gibibytes, limit, argument);
    }

    private String captureJvmOptionsWithEnv(List<String> variables, long gibibytes, String limit, String argument)
            throws Exception {
        assumeTrue(Shell.run(List.of("unshare", "-rm", "true")).succeeded(), "skipped: there are no user namespaces");
        Files.writeString(parent.resolve("meminfo"), "MemTotal: " + (gibibytes << 20) + " kB\n");
        Files.writeString(Files.createDirectories(parent.resolve("cgroup")).resolve("memory.max"), limit + "\n");
        String mountScript = "mount --bind meminfo /proc/meminfo && mount --bind cgroup /sys/fs/cgroup && exec \"$@\"";
        List<String> envArguments = new ArrayList<>(variables);
        envArguments.addAll(List.of("unshare", "-rm", "sh", "-c", mountScript, "sh"));
        return runLauncher(envArguments, parent, argument);
    }

    private String runLauncher(Path directory, String... arguments) throws Exception {
        return runLauncher(List.of(), directory, arguments);
    }

    private String runLauncher(List<String> envArguments, Path directory, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "-u",
                "QUORUMGATE_STORAGE_PATH",
                "-C",
                directory.toString(),
                "JAVA_HOME=" + parent.resolve("java")));
        command.addAll(envArguments);
        command.addAll(List.of("bash", home.resolve("bin/quorumgate").toString()));
        command.addAll(List.of(arguments));
        return Shell.runChecked(command);
    }
}

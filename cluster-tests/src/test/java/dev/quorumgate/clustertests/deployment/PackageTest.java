package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Goal: {@code scripts/package} creates an archive and a Debian package that are relocatable, reproducible, and contain
 * only the files for their platform.
 *
 * <p>Method: package the same build twice. {@code MaintainerScriptsTest} covers the Debian maintainer scripts.
 */
@ClusterTest
@EnabledOnOs(OS.LINUX)
class PackageTest {
    private static final String FOREIGN_NATIVE_LIBRARY =
            ".*(aarch64|aarch_64|musl|win|osx|darwin|\\.dll|\\.dylib|\\.jnilib).*";

    /** Replaces the build script with a stub that only reports that it was called. */
    @Test
    void packageScriptBuildsFirstInFreshClone(TestRun run) throws Exception {
        assumeTrue(Shell.isOnPath("unzip"), "skipped: the program 'unzip' is missing");
        Path scripts = Files.createDirectories(run.directory("clone").resolve("scripts"));
        Files.copy(Build.root().resolve("scripts/package"), scripts.resolve("package"));
        Path build = Files.writeString(scripts.resolve("quorumgate"), "#!/bin/sh\necho \"asked to $1\"; exit 1\n");
        Files.setPosixFilePermissions(build, PosixFilePermissions.fromString("rwx------"));

        Shell.Result result =
                Shell.run(List.of("bash", scripts.resolve("package").toString(), "--unchecked"));

        assertThat(result.output()).isEqualTo("asked to build\n");
    }

    @Test
    void requiresLicenseTextForEveryLibrary(TestRun run) throws Exception {
        assumeTrue(Shell.isOnPath("unzip"), "skipped: the program 'unzip' is missing");
        String collect = Build.root().resolve("docker/package/collect-licences").toString();
        Path texts = run.directory("texts");
        Path unknown = run.directory("unknown");
        try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(unknown.resolve("new-1.0.jar")))) {
            jar.putNextEntry(new ZipEntry("org/example/License.class"));
        }

        Shell.runChecked(List.of(collect, Build.root() + "/node/target/lib", texts.toString()));
        Shell.Result rejected = Shell.run(List.of(collect, unknown.toString(), texts.toString()));

        assertThat(Directories.listRecursively(texts))
                .map(file -> file.getFileName().toString())
                .contains("logback.txt", "EPL-2.0.txt", "re2j.txt", "zstd.txt", "leveldb.txt", "LICENSE.boringssl.txt");
        assertThat(rejected.exitCode()).isOne();
        assertThat(rejected.output()).contains("new-1.0.jar has no license text");
    }

    @Tag("long")
    @Test
    void packagesHaveWorkingDocLinksAndExpectedDebianLayout(TestRun run) throws Exception {
        assumeTrue(Shell.isOnPath("unzip"), "skipped: the program 'unzip' is missing");
        assumeTrue(Shell.isOnPath("dpkg-deb"), "skipped: the program 'dpkg-deb' is missing");
        Build.publishNodeJar();
        Path directory = run.directory("package");
        String packages = Shell.runChecked(List.of(
                Build.root().resolve("scripts/package").toString(),
                "--deb",
                "--unchecked",
                "--platform",
                "linux-aarch64",
                "--output",
                directory.toString()));
        String debian = directory
                .resolve("quorumgate_" + Build.version() + "_arm64.deb")
                .toString();
        Path unpacked = run.directory("unpacked");
        Path installed = run.directory("installed");
        Shell.runChecked(List.of(
                "tar",
                "-xzf",
                directory
                        .resolve("quorumgate-" + Build.version() + "-linux-aarch64.tar.gz")
                        .toString(),
                "-C",
                unpacked.toString()));
        Shell.runChecked(List.of("dpkg-deb", "-x", debian, installed.toString()));

        assertThat(packages).contains(debian);
        for (Path packageRoot : List.of(unpacked, installed)) {
            List<Path> documents = Directories.listRecursively(packageRoot).stream()
                    .filter(file -> file.toString().endsWith(".md"))
                    .toList();
            assertThat(documents).hasSizeGreaterThan(10);
            assertThat(DocumentsTest.findBrokenLinks(documents)).isEmpty();
        }
        assertThat(Shell.runChecked(List.of("dpkg-deb", "-f", debian, "Architecture", "Version", "Depends")))
                .contains("Architecture: arm64", "Version: " + Build.version(), "java17-runtime-headless");

        assertThat(Shell.runChecked(List.of("dpkg-deb", "-c", debian)).lines())
                .allMatch(line -> line.contains(" root/root "))
                .noneMatch(line -> line.contains("./var/") || line.contains(" ./etc/"));
        assertThat(installed.resolve("usr/bin/quorumgate")).isExecutable();
        assertThat(installed.resolve("usr/lib/quorumgate/prepare-takeover")).isExecutable();
        assertThat(installed.resolve("usr/lib/quorumgate/native/librocksdbjni-linux-aarch64.so"))
                .isNotEmptyFile();
        assertThat(installed.resolve("usr/lib/systemd/system/quorumgate.service"))
                .content()
                .startsWith("[Unit]")
                .contains("ExecStart=/usr/bin/quorumgate serve")
                .doesNotContain("/opt/");
        for (String file : List.of(
                "bash-completion/completions/quorumgate",
                "zsh/vendor-completions/_quorumgate",
                "fish/vendor_completions.d/quorumgate.fish",
                "quorumgate/haproxy.cfg",
                "quorumgate/etc/quorumgate/flags",
                "doc/quorumgate/copyright",
                "doc/quorumgate/licences/THIRD-PARTY.txt")) {
            assertThat(installed.resolve("usr/share").resolve(file)).isNotEmptyFile();
        }
        assertThat(Shell.runChecked(List.of(
                        "gzip",
                        "-dc",
                        installed.resolve("usr/share/man/man1/quorumgate.1.gz").toString())))
                .contains(".SS quorumgate member replace", "web.listen\\-address=:9091")
                .doesNotContain("${");
    }

    @Test
    @Tag("long")
    void packageIsRelocatableAndReproducible(TestRun run) throws Exception {
        for (String program : List.of("unzip", "curl", "tar")) {
            assumeTrue(Shell.isOnPath(program), "skipped: the program '" + program + "' is missing");
        }
        assumeTrue(System.getProperty("os.arch").equals("amd64"), "skipped: not on x86-64");
        Build.publishNodeJar();
        String script = Build.root().resolve("scripts/package").toString();
        Path directory = run.directory("package");

        Shell.Result firstBuild =
                Shell.run(List.of(script, "--deb", "--without-java", "--output", directory.toString()));
        Shell.Result secondBuild = Shell.run(List.of(
                script,
                "--deb",
                "--without-java",
                "--unchecked",
                "--output",
                run.directory("again").toString()));

        assertThat(firstBuild.exitCode()).as(firstBuild.output()).isZero();
        assertThat(firstBuild.output()).contains("unpacked elsewhere, pushed to, scraped and stopped");
        assertThat(secondBuild.exitCode()).as(secondBuild.output()).isZero();
        String name = "quorumgate-" + Build.version() + "-linux-x86_64";
        Path archive = directory.resolve(name + ".tar.gz");
        assertThat(archive).hasSameBinaryContentAs(run.directory("again").resolve(name + ".tar.gz"));
        String debian = "quorumgate_" + Build.version() + "_amd64.deb";
        assertThat(directory.resolve(debian))
                .hasSameBinaryContentAs(run.directory("again").resolve(debian));
        Shell.runChecked(List.of("tar", "-xzf", archive.toString(), "-C", directory.toString()));
        assertThat(directory.resolve(name).resolve("licences/THIRD-PARTY.txt"))
                .content()
                .contains("ratis-server", "rocksdbjni");
        for (String file : List.of("README.md", "docs/operating.md", "docker/systemd/quorumgate.service")) {
            assertThat(directory.resolve(name).resolve(file)).isNotEmptyFile();
        }
        // The files that the packaged Prometheus configuration refers to must be packaged too.
        Shell.runChecked(List.of(
                ClientTools.fetchProgram("promtool").toString(),
                "check",
                "config",
                directory.resolve(name).resolve("docker/prometheus.yml").toString()));
        String rocksdb = Shell.runChecked(List.of(
                "bash", "-c", "unzip -Z1 " + directory.resolve(name) + "/lib/rocksdbjni-*.jar | grep librocksdbjni"));
        assertThat(rocksdb.lines()).containsExactly("librocksdbjni-linux64.so");
        assertThat(Shell.runChecked(List.of(
                                "bash",
                                "-c",
                                "for jar in " + directory.resolve(name)
                                        + "/lib/*.jar; do unzip -Z1 $jar; done | grep -iE '"
                                        + "\\.(so|dll|dylib|jnilib)$'"))
                        .lines())
                .noneMatch(each -> each.matches(FOREIGN_NATIVE_LIBRARY));
    }
}

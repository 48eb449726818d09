package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: a release has one version everywhere, and its chart uses the image that it publishes.
 *
 * <p>Method: {@code scripts/version} and {@code scripts/release} run in a copy of the files that they need. Helm is
 * real, and Docker is a stub.
 */
class ReleaseTest {
    private static final String IMAGE = "ghcr.io/some-owner/quorumgate:98.7.6";

    @TempDir
    Path root;

    private final Map<String, String> environment = new HashMap<>();

    @BeforeEach
    void copyCheckoutAndSetVersion() throws Exception {
        Path helm = ClientTools.fetchLibrary("helm");
        environment.putAll(Map.of(
                "PATH", root + "/bin:" + helm + ":" + System.getenv("PATH"),
                "GITHUB_REPOSITORY", "Some-Owner/Quorumgate",
                "RELEASE_IMAGE", ""));
        FakeMacOs.writeScript(root.resolve("cluster-tests/src/test/clients/fetch"), "echo '" + helm + "'");
        FakeMacOs.writeScript(root.resolve("bin/docker"), "echo \"$*\" >>calls; [ \"$1\" != \"$FAILING\" ]");
        runShell(0, "cp -R '" + Build.root() + "'/{pom.xml,README.md,scripts,docker,docs} . && scripts/version 98.7.6");
    }

    @Test
    void versionScriptUpdatesManifestAndDocs() throws Exception {
        assertThat(runShell(0, "scripts/version")).isEqualTo("98.7.6\n");
        assertThat(runShell(0, "docker/kubernetes/render"))
                .contains("image: quorumgate:98.7.6")
                .isEqualTo(Files.readString(root.resolve("docker/kubernetes/quorumgate.yaml")));
        assertThat(runShell(
                                0,
                                "grep -rIoE '(quorumgate:|image\\.tag=)[0-9]+\\.[0-9]+\\.[0-9]+' README.md docker docs/*.md")
                        .lines())
                .isNotEmpty()
                .allMatch(line -> line.endsWith("98.7.6"));
    }

    @Test
    void chartUsesPublishedImageUnlessOverridden() throws Exception {
        runShell(0, "scripts/release chart v98.7.6");
        String template = "helm template target/release/quorumgate-98.7.6.tgz ";

        assertThat(runShell(0, template + "--set prometheusRule.enabled=true"))
                .contains("image: " + IMAGE + "\n", "QuorumgateNoLeader");
        assertThat(runShell(0, template + "--set image.registry=a.example"))
                .contains("image: a.example/quorumgate:98.7.6\n");
        assertThat(runShell(0, template + "--set image.repository=a.example/q"))
                .contains("image: a.example/q:98.7.6\n");
        assertThat(runShell(0, template + "--set image.tag=98.7.5"))
                .contains("image: " + IMAGE.replace("98.7.6", "98.7.5") + "\n");
        assertThat(runShell(0, template + "--set image.tag=latest")).contains("image: quorumgate:latest\n");
    }

    @Test
    void pushesBothArchitecturesAsOneImage() throws Exception {
        createImageArchive("x86_64");
        createImageArchive("aarch64");

        runShell(0, "scripts/release push v98.7.6");

        assertThat(root.resolve("calls")).hasContent("""
                load --input %1$s/target/release/quorumgate-98.7.6-image-x86_64.tar.gz
                tag quorumgate:98.7.6 %2$s-x86_64
                push %2$s-x86_64
                load --input %1$s/target/release/quorumgate-98.7.6-image-aarch64.tar.gz
                tag quorumgate:98.7.6 %2$s-aarch64
                push %2$s-aarch64
                buildx imagetools create --tag %2$s %2$s-x86_64 %2$s-aarch64
                """.formatted(root.toRealPath(), IMAGE));
    }

    @Test
    void doesNotPublishIncompleteOrMisnamedImage() throws Exception {
        createImageArchive("x86_64");
        assertThat(runShell(1, "scripts/release push")).contains("image-aarch64.tar.gz is missing");
        createImageArchive("aarch64");
        assertThat(runShell(1, "scripts/release push v1.0.0")).contains("pom.xml has the version 98.7.6");
        assertThat(runShell(1, "GITHUB_REPOSITORY= scripts/release push")).contains("set RELEASE_IMAGE");
        assertThat(runShell(1, "RELEASE_IMAGE=a.example/q:1 scripts/release push"))
                .contains("without a tag");
        assertThat(root.resolve("calls")).doesNotExist();

        runShell(1, "FAILING=push scripts/release push");
        assertThat(root.resolve("calls")).content().doesNotContain("imagetools");
    }

    private void createImageArchive(String architecture) throws Exception {
        Path directory = Files.createDirectories(root.resolve("target/release"));
        Files.createFile(directory.resolve("quorumgate-98.7.6-image-" + architecture + ".tar.gz"));
    }

    private String runShell(int exitCode, String line) throws Exception {
        Shell.Result result =
                Shell.run(List.of("bash", "-c", "cd \"$0\" && " + line, root.toString()), environment, "");
        assertThat(result.exitCode()).as("%s%n%s", line, result.output()).isEqualTo(exitCode);
        return result.output();
    }
}

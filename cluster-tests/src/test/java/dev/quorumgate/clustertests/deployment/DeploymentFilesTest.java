package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.networknt.schema.InputFormat;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.SpecVersion;
import com.networknt.schema.ValidationMessage;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import dev.quorumgate.clustertests.harness.shipped.ComposeFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: every setting in the files in {@code docker/} is valid for the tool that reads it.
 *
 * <p>Method: validate the files with the Compose schema, {@code systemd-analyze}, and the flag list of
 * {@code quorumgate serve --help}. {@link KubernetesFilesTest} covers the Kubernetes files.
 */
class DeploymentFilesTest {
    private static final Path DOCKER = Build.root().resolve("docker");
    private static final Gson GSON = new Gson();

    @Test
    void composeFileMatchesSchema() throws Exception {
        // Remove the schema's unused "id" keywords, which belong to an older JSON Schema draft.
        String schema = Files.readString(ClientTools.fetchLibrary("compose").resolve("compose-spec.json"))
                .replaceAll("\"id\": *\"[^\"]*\",", "");
        Map<String, Object> document = new HashMap<>(ComposeFile.read().document());
        assertThat(document.remove("name")).as("newer than that schema").isEqualTo("quorumgate");

        assertThat(validateAgainstSchema(schema, GSON.toJson(document))).isEmpty();

        JsonObject misspelt = GSON.toJsonTree(document).getAsJsonObject();
        misspelt.getAsJsonObject("services").getAsJsonObject("balancer").addProperty("volume", "a:b");
        assertThat(validateAgainstSchema(schema, GSON.toJson(misspelt))).isNotEmpty();
    }

    /** Podman and CRI-O do not default to Docker's registry. The node image is exempt, because it is built locally. */
    @Test
    void pulledImagesSpecifyRegistry() throws Exception {
        Pattern image = Pattern.compile("(?m)^(?: *image: |ARG BASE=)(?!quorumgate\\b)(\\S+)");

        for (String file : List.of("compose.yaml", "Dockerfile", "kubernetes/quorumgate.yaml")) {
            assertThat(image.matcher(Files.readString(DOCKER.resolve(file)))
                            .results()
                            .map(found -> found.group(1)))
                    .as(file)
                    .isNotEmpty()
                    .allMatch(name -> name.startsWith("docker.io/"));
        }
    }

    /** Maven does not compile the generator, so a rename could otherwise break the Debian package unnoticed. */
    @Test
    void manPageListsCommandsAndFlags() throws Exception {
        String page = Shell.runChecked(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                Build.nodeClassPath(),
                Build.root().resolve("scripts/ManPage.java").toString(),
                Build.version(),
                "2027-01-01"));

        assertThat(page).contains("member add", "storage.path");
    }

    @Test
    void environmentVariablesMatchExistingFlags() throws Exception {
        Build.publishNodeJar();
        String help = Shell.runChecked(
                List.of(DOCKER.resolveSibling("scripts/quorumgate").toString(), "serve", "--help"));
        // These variables are not node flags. They configure CLI commands, HAProxy or the JVM.
        Set<String> nonFlagVariables = Set.of(
                "QUORUMGATE_MAINTENANCE",
                "QUORUMGATE_ENDPOINTS",
                "QUORUMGATE_GRPC_",
                "QUORUMGATE_TLS_DIR",
                "QUORUMGATE_TLS_CA_FILE",
                "QUORUMGATE_TLS_CERT_FILE",
                "QUORUMGATE_TLS_KEY_FILE",
                "QUORUMGATE_JAVA_OPTS",
                "QUORUMGATE_PROFILE",
                "QUORUMGATE_CLASS_ARCHIVE",
                "QUORUMGATE_DEFAULT_STORAGE_PATH",
                "QUORUMGATE_CACHE");
        for (String file : List.of(
                "compose.yaml",
                "helm/quorumgate/templates/nodes.yaml",
                "systemd/quorumgate.service",
                "package/debian/quorumgate.default",
                "Dockerfile")) {
            Matcher variable = Pattern.compile("QUORUMGATE_[A-Z_]{3,}").matcher(Files.readString(DOCKER.resolve(file)));
            while (variable.find()) {
                if (!nonFlagVariables.contains(variable.group())) {
                    assertThat(help).as(file).contains("(" + variable.group() + ")");
                }
            }
        }
    }

    @Test
    void systemdUnitIsValidAndSandboxed(@TempDir Path directory) throws Exception {
        assumeTrue(
                Shell.isOnPath("systemd-analyze"),
                "skipped: the program 'systemd-analyze' (Debian: systemd) is missing");
        // systemd-analyze also checks that the executable exists.
        Path unit = Files.writeString(
                directory.resolve("quorumgate.service"),
                Files.readString(DOCKER.resolve("systemd/quorumgate.service"))
                        .replace("/opt/quorumgate/bin/quorumgate", "/bin/sh"));

        Shell.Result verified = Shell.run(List.of("systemd-analyze", "verify", "--man=no", unit.toString()));
        Shell.Result securityReport =
                Shell.run(List.of("systemd-analyze", "security", "--offline=yes", "--threshold=20", unit.toString()));

        assertThat(verified.output()).doesNotContain("quorumgate.service:");
        assertThat(verified.exitCode()).as(verified.output()).isZero();
        assertThat(securityReport.exitCode()).as(securityReport.output()).isZero();
    }

    private static Set<ValidationMessage> validateAgainstSchema(String schema, String json) {
        return JsonSchemaFactory.getInstance(SpecVersion.VersionFlag.V201909)
                .getSchema(schema)
                .validate(json, InputFormat.JSON);
    }

    @Test
    void chartVersionMatchesProjectVersion() {
        assertThat(Build.root().resolve("docker/helm/quorumgate/Chart.yaml"))
                .content()
                .contains("\nversion: " + Build.version() + "\nappVersion: " + Build.version() + "\n");
    }
}

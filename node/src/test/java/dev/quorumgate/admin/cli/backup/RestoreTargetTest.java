package dev.quorumgate.admin.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.config.LocalService;
import dev.quorumgate.config.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestoreTargetTest {
    private static final String MEMBER =
            "--cluster.node-id=b --cluster.initial-members=a=127.0.0.1:7000,b=127.0.0.1:7010 --cluster.tls-dir=/tls --web.config.file=/web.yml";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"", "/srv/data", "/srv/./data/"})
    void theServiceProvidesTheDefaults(String path) throws IOException {
        RestoreTarget target = target(MEMBER, path, "");

        assertThat(target.node()).isEqualTo("b");
        assertThat(target.members().orElseThrow().all()).hasSize(2);
        assertThat(target.startCommand(line -> line)).isEqualTo("sudo systemctl start quorumgate");
        assertThat(target.serviceChanges()).isEmpty();
    }

    @Test
    void aSingleServiceStaysSingle() throws IOException {
        RestoreTarget target = target("", "", "");

        assertThat(target.members()).isEmpty();
        assertThat(target.serviceChanges()).isEmpty();
    }

    @Test
    void anotherDirectoryGetsTheProtectionButNotTheMembers() throws IOException {
        RestoreTarget target = target(MEMBER, "/rehearsal", "");

        assertThat(target.node()).isEqualTo("n1");
        assertThat(target.members()).isEmpty();
        assertThat(target.startCommand(line -> line)).contains("--cluster.tls-dir=/tls", "--web.config.file=/web.yml");
    }

    @Test
    void namesTheSettingsThatDoNotMatch() throws IOException {
        assertThat(target(MEMBER + " --cluster.join=127.0.0.1", "", "n1=x").serviceChanges())
                .containsExactly(
                        "set --cluster.node-id=n1",
                        "set --cluster.initial-members=n1=x:9191:9192",
                        "remove --cluster.join");
    }

    @Test
    void aMemberWithoutAListDoesNotBecomeASingleNode() {
        assertThatThrownBy(() -> target("--cluster.join=127.0.0.1:7001", "", ""))
                .hasMessageStartingWith("--members is required");
    }

    @Test
    void aTypoInTheSettingsDoesNotYieldASingleNode() throws IOException {
        String typo = "--cluster.initial-member=a,b,c";

        assertThatThrownBy(() -> target(typo, "", "")).hasMessageContaining("did you mean --cluster.initial-members");
        assertThat(target(typo, "/rehearsal", "").serviceChanges())
                .singleElement()
                .asString()
                .contains("unknown flag");
    }

    private RestoreTarget target(String flags, String path, String members) throws IOException {
        Map<String, String> environment = Map.of(
                "QUORUMGATE_STORAGE_PATH",
                "/srv/data",
                "QUORUMGATE_SERVICE_FLAGS",
                Files.writeString(directory.resolve("flags"), flags).toString());
        return RestoreTarget.of(
                given(path).map(Path::of),
                Optional.empty(),
                given(members),
                LocalService.of(environment, Machine.LOCAL).map(LocalService::readMember),
                IllegalArgumentException::new);
    }

    private static Optional<String> given(String text) {
        return Optional.of(text).filter(any -> !text.isEmpty());
    }
}

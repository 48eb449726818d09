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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RestoreTargetTest {
    private static final String MEMBER_FLAGS =
            "--cluster.node-id=b --cluster.initial-members=a=127.0.0.1:7000,b=127.0.0.1:7010 --cluster.tls-dir=/tls --web.config.file=/web.yml";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"", "/srv/data", "/srv/./data/"})
    void defaultsToLocalServiceSettings(String path) throws IOException {
        RestoreTarget target = resolveTarget(MEMBER_FLAGS, path, "");

        assertThat(target.node()).isEqualTo("b");
        assertThat(target.members().orElseThrow().members()).hasSize(2);
        assertThat(target.startCommand(line -> line, true).text()).isEqualTo("sudo systemctl start quorumgate");
        assertThat(target.requiredServiceChanges()).isEmpty();
    }

    @Test
    void singleNodeServiceIsRestoredAsSingleNode() throws IOException {
        RestoreTarget target = resolveTarget("", "", "");

        assertThat(target.members()).isEmpty();
        assertThat(target.requiredServiceChanges()).isEmpty();
    }

    @Test
    void differentDirectoryInheritsSecurityFlagsButNotMembers() throws IOException {
        RestoreTarget target = resolveTarget(MEMBER_FLAGS, "/rehearsal", "");

        assertThat(target.node()).isEqualTo("n1");
        assertThat(target.members()).isEmpty();
        assertThat(target.startCommand(line -> line, true).text())
                .contains("--cluster.tls-dir=/tls", "--web.config.file=/web.yml");
    }

    @ParameterizedTest
    @CsvSource({
        "--web.config.file=/web.yml, n1=host1, true, false",
        "--web.config.file=/web.yml, n1=host1, false, true",
        "--web.config.file=/web.yml, n1=127.0.0.1:7000, true, true",
        "--web.config.file=/web.yml, '', true, true",
        "'', n1=host1, true, true",
        "'', '', true, true"
    })
    void startCommandServesNetworkOnlyForProtectedCluster(
            String flags, String members, boolean keepsRules, boolean isLoopback) throws IOException {
        StartCommand command = resolveTarget(flags, "/other", members).startCommand(line -> line, keepsRules);

        assertThat(command.text().contains("--web.listen-address=127.0.0.1:9091"))
                .isEqualTo(isLoopback);
        assertThat(command.notes().toString().contains("To serve clients")).isEqualTo(isLoopback);
    }

    @ParameterizedTest
    @CsvSource({"'', n1=host1, true", "--cluster.tls-dir=/tls, n1=host1, false", "'', n1=localhost, false"})
    void startCommandAsksForCertificateOfNetworkMember(String flags, String members, boolean asks) throws IOException {
        StartCommand command = resolveTarget(flags, "/other", members).startCommand(line -> line, true);

        assertThat(command.text().contains("--cluster.tls-dir=TLS_DIR")).isEqualTo(asks);
    }

    @Test
    void listsServiceFlagsThatMustChange() throws IOException {
        assertThat(resolveTarget(MEMBER_FLAGS + " --cluster.join=127.0.0.1", "", "n1=x")
                        .requiredServiceChanges())
                .containsExactly(
                        "set --cluster.node-id=n1",
                        "set --cluster.initial-members=n1=x:9191:9192",
                        "remove --cluster.join");
    }

    @Test
    void requiresMembersOptionForJoinedMember() {
        assertThatThrownBy(() -> resolveTarget("--cluster.join=127.0.0.1:7001", "", ""))
                .hasMessageStartingWith("--members is required");
    }

    @Test
    void reportsMisspelledServiceFlag() throws IOException {
        String typo = "--cluster.initial-member=a,b,c";

        assertThatThrownBy(() -> resolveTarget(typo, "", ""))
                .hasMessageContaining("did you mean --cluster.initial-members");
        assertThat(resolveTarget(typo, "/rehearsal", "").requiredServiceChanges())
                .singleElement()
                .asString()
                .contains("unknown flag");
    }

    private RestoreTarget resolveTarget(String flags, String path, String members) throws IOException {
        Map<String, String> environment = Map.of(
                "QUORUMGATE_STORAGE_PATH",
                "/srv/data",
                "QUORUMGATE_SERVICE_FLAGS",
                Files.writeString(directory.resolve("flags"), flags.replace(' ', '\n'))
                        .toString());
        return RestoreTarget.of(
                optionalIfNonEmpty(path).map(Path::of),
                Optional.empty(),
                optionalIfNonEmpty(members),
                LocalService.of(environment, Machine.LOCAL).map(LocalService::readMemberSettings),
                IllegalArgumentException::new);
    }

    private static Optional<String> optionalIfNonEmpty(String text) {
        return Optional.of(text).filter(any -> !text.isEmpty());
    }
}

package dev.quorumgate.admin.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TzdataVersionsTest {
    @ParameterizedTest
    @CsvSource({"'# version 2026b', 2026b", "'# version 2026b-rearguard', 2026b", "'# version unknown', ''", "'', ''"})
    void readsTheSystemVersion(String header, String version, @TempDir Path directory) throws IOException {
        assertThat(TzdataVersions.versionIn(directory)).isEmpty();

        Files.writeString(directory.resolve("tzdata.zi"), header);

        assertThat(TzdataVersions.versionIn(directory)).isEqualTo(version);
    }

    @Test
    void findsTheZonesOfRulesAndPingsExceptUtc() throws IOException {
        try (TestServer server = TestServer.with().start()) {
            server.rules("rules: [{match: '{job=\"a\"}', schedule: '@daily', timezone: Europe/Berlin}]");
            server.get("/ping/job/b?schedule=@daily&timezone=America/Vancouver");
            server.get("/ping/job/c?schedule=@daily&timezone=Etc/UTC");
            server.get("/ping/job/d?schedule=@daily");

            assertThat(TzdataVersions.scheduleZones(server.log.latest()))
                    .containsExactly("America/Vancouver", "Europe/Berlin");
        }
    }

    @Test
    void findsTheZoneOfACheckWhoseGroupHasDeletedItself() throws IOException {
        try (TestServer server = TestServer.with().start()) {
            server.get("/ping/job/b/instance/one?schedule=@daily&timezone=America/Vancouver");
            server.get("/ping/job/b/instance/two?schedule=@daily&timezone=UTC");
            server.delete("/metrics/job/b/instance/one");

            assertThat(TzdataVersions.scheduleZones(server.log.latest())).containsExactly("America/Vancouver");
        }
    }
}

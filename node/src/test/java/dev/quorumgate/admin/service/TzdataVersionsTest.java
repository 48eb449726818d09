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
    void readsSystemTzdataVersion(String header, String version, @TempDir Path directory) throws IOException {
        assertThat(TzdataVersions.readVersion(directory)).isEmpty();

        Files.writeString(directory.resolve("tzdata.zi"), header);

        assertThat(TzdataVersions.readVersion(directory)).isEqualTo(version);
    }

    @Test
    void findsNonUtcTimeZonesInRulesAndPings() throws IOException {
        try (TestServer server = TestServer.builder().start()) {
            server.applyRules("rules: [{match: '{job=\"a\"}', schedule: '@daily', timezone: Europe/Berlin}]");
            server.get("/ping/job/b?schedule=@daily&timezone=America/Vancouver");
            server.get("/ping/job/c?schedule=@daily&timezone=Etc/UTC");
            server.get("/ping/job/d?schedule=@daily");

            assertThat(TzdataVersions.collectScheduleZones(server.log.latestView()))
                    .containsExactly("America/Vancouver", "Europe/Berlin");
        }
    }

    @Test
    void findsTimeZoneOfCheckWhoseGroupWasDeleted() throws IOException {
        try (TestServer server = TestServer.builder().start()) {
            server.get("/ping/job/b/instance/one?schedule=@daily&timezone=America/Vancouver");
            server.get("/ping/job/b/instance/two?schedule=@daily&timezone=UTC");
            server.delete("/metrics/job/b/instance/one");

            assertThat(TzdataVersions.collectScheduleZones(server.log.latestView()))
                    .containsExactly("America/Vancouver");
        }
    }
}

package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.checks.KeyPatterns;
import dev.quorumgate.state.apply.TestPushes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CheckKeyTest {
    @ParameterizedTest
    @CsvSource({
        "instance, backup-29001440-x7k2p, backup-*",
        "instance, backup-29001440-3-x7k2p, backup-*-3",
        "instance, backup-29001440-3, backup-*-3",
        "instance, mailer-7d9c6b5f48-q4wzn, mailer-*",
        "pod, migrate-x7k2p, migrate-*",
        "tenant, 3f9a0c17be21, 3f9a0c17be21",
        "ds, 2026-12-30, 2026-12-30",
        "instance, etl-2026-12-30, etl-2026-12-30",
        "build, debian-12, debian-12",
        "job_id, 7, 7",
        "ci_pipeline_id, 7, *",
        "run, weekly, weekly",
        "build, arm64, arm64",
        "instance, db-20240111, db-20240111",
        "pipeline, s3-sync, s3-sync",
        "port, 5432, 5432",
        "run, 0B5E2C1A-7D3F-4A69-9C21-5F8E7A6B4D30, 0B5E2C1A-7D3F-4A69-9C21-5F8E7A6B4D30"
    })
    void replacesOnlyPodNamesAndBuildNumbers(String name, String value, String expected) {
        assertThat(KeyPatterns.toCheckKey(TestPushes.key("a", name, value))
                        .asMap()
                        .get(name))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "billing-pgsql",
                "123456789012",
                "customer-23456789",
                "i-0abc1234def567890",
                "postgres-primary-0",
                "web-production-blue1"
            })
    void keepsUserChosenHostName(String value) {
        assertThat(KeyPatterns.maskHostName(value)).isEqualTo(value);
    }
}

package dev.quorumgate.admin.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateCheckTest {
    @ParameterizedTest
    @CsvSource({"365, 3, true", "365, 20, false", "6, 3, false", "6, -1, true"})
    void reportsErrorForShortLivedCertificateOnlyAfterExpiry(int lifetimeDays, int daysLeft, boolean isError) {
        Findings findings = new Findings();
        Instant expiry = Instant.EPOCH.plus(Duration.ofDays(daysLeft));

        new CertificateCheck("https://gateway", Instant.EPOCH, findings)
                .checkServedCertificate("CN=gateway", expiry.minus(Duration.ofDays(lifetimeDays)), expiry);

        assertThat(findings.hasError()).isEqualTo(isError);
    }
}

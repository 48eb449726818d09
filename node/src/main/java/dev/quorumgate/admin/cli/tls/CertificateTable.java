package dev.quorumgate.admin.cli.tls;

import com.google.common.net.InetAddresses;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Mood;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.common.tls.AlternativeNames;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/** The output of all {@code tls} commands: a row for each certificate. */
final class CertificateTable {
    private final Report report = new Report();
    private final Report.Section rows = report.section("certificates")
            .column("folder")
            .column("role")
            .column("state")
            .column("expires")
            .column("names");

    void add(Path folder, X509Certificate certificate, Result result) throws CertificateParsingException {
        List<String> names = AlternativeNames.of(certificate).stream()
                .map(name -> Subject.isAddress(name) ? InetAddresses.toAddrString(InetAddresses.forString(name)) : name)
                .toList();
        Mood mood = switch (result) {
            case EXPIRED -> Mood.BAD;
            case EXPIRING -> Mood.WARNING;
            default -> Mood.PLAIN;
        };
        rows.row(
                Cell.of(folder.toString()),
                Cell.of(Role.of(certificate).word()),
                Cell.of(result.name().toLowerCase(Locale.ROOT)).in(mood),
                Cell.time(certificate.getNotAfter().toInstant(), Instant.now()),
                Cell.of(names, String.join(",", names)));
    }

    Report report() {
        return report;
    }
}

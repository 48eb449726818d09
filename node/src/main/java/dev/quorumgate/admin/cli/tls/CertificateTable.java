package dev.quorumgate.admin.cli.tls;

import com.google.common.net.InetAddresses;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.CellStyle;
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
    private final Report.Section rows = report.addSection("certificates")
            .addColumn("folder")
            .addColumn("role")
            .addColumn("state")
            .addColumn("expires")
            .addColumn("names");

    void add(Path directory, X509Certificate certificate, CertificateStatus status) throws CertificateParsingException {
        List<String> names = AlternativeNames.of(certificate).stream()
                .map(name -> CertificateSubject.isIpAddress(name)
                        ? InetAddresses.toAddrString(InetAddresses.forString(name))
                        : name)
                .toList();
        CellStyle style = switch (status) {
            case EXPIRED -> CellStyle.BAD;
            case EXPIRING -> CellStyle.WARNING;
            default -> CellStyle.PLAIN;
        };
        rows.addRow(
                Cell.of(directory.toString()),
                Cell.of(CertificateRole.of(certificate).displayName()),
                Cell.of(status.name().toLowerCase(Locale.ROOT)).withStyle(style),
                Cell.ofTime(certificate.getNotAfter().toInstant(), Instant.now()),
                Cell.of(names, String.join(",", names)));
    }

    Report report() {
        return report;
    }
}

package dev.quorumgate.admin.cli.doctor;

import dev.quorumgate.admin.cli.output.Cell;
import java.time.Duration;
import java.time.Instant;

/** Checks how long a certificate is still valid. */
final class CertificateCheck {
    private static final Duration URGENT = Duration.ofDays(7);
    private static final String ADVICE =
            "renew it with 'quorumgate tls renew' or your own authority, and replace it; nodes load the new one without a restart";

    private CertificateCheck() {}

    static void run(String where, String which, Instant end, Instant now, Duration advised, Findings findings) {
        Duration left = Duration.between(now, end);
        if (left.isNegative()) {
            findings.error(
                    "certificates", where, which + ": it expired " + Cell.describe(left.negated()) + " ago", ADVICE);
        } else if (left.compareTo(URGENT) < 0) {
            findings.error("certificates", where, which + ": it ends in " + Cell.describe(left), ADVICE);
        } else if (left.compareTo(advised) < 0) {
            findings.warning("certificates", where, which + ": it ends in " + Cell.describe(left), ADVICE);
        } else {
            findings.ok("certificates", where, which + ": " + left.toDays() + " days to go");
        }
    }
}

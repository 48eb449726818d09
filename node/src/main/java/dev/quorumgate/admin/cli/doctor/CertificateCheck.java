package dev.quorumgate.admin.cli.doctor;

import dev.quorumgate.admin.cli.output.Cell;
import java.time.Duration;
import java.time.Instant;

/** Reports certificates that have expired or expire soon. */
final class CertificateCheck {
    static final String SERVED_ADVICE =
            "renew and install it, and reload the load balancer if it serves this URL; see docs/security.md#renew-certificates";

    private static final String NODE_ADVICE =
            "renew it with 'quorumgate tls renew' or your own CA, and install it; nodes reload certificates without a restart";
    private static final Duration URGENT = Duration.ofDays(7);
    private static final Duration ADVISED = Duration.ofDays(30);

    private final String where;
    private final Instant now;
    private final Findings findings;

    CertificateCheck(String where, Instant now, Findings findings) {
        this.where = where;
        this.now = now;
        this.findings = findings;
    }

    void ofNode(String which, Instant end) {
        check(which, end, URGENT, NODE_ADVICE);
    }

    /**
     * Checks the certificate that clients see at a URL. A short-lived certificate is usually renewed automatically, so
     * its approaching expiry is only a warning.
     */
    void served(String subject, Instant start, Instant end) {
        check(subject, end, start.plus(ADVISED).isAfter(end) ? Duration.ZERO : URGENT, SERVED_ADVICE);
    }

    private void check(String which, Instant end, Duration urgent, String advice) {
        Duration left = Duration.between(now, end);
        if (left.isNegative()) {
            findings.error(
                    "certificates", where, which + ": expired " + Cell.describe(left.negated()) + " ago", advice);
        } else if (left.compareTo(urgent) < 0) {
            findings.error("certificates", where, which + ": expires in " + Cell.describe(left), advice);
        } else if (left.compareTo(ADVISED) < 0) {
            findings.warning("certificates", where, which + ": expires in " + Cell.describe(left), advice);
        } else {
            findings.ok("certificates", where, which + ": valid for " + left.toDays() + " more days");
        }
    }
}

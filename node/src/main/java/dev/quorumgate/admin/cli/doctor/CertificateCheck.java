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
    private static final Duration ERROR_THRESHOLD = Duration.ofDays(7);
    private static final Duration WARNING_THRESHOLD = Duration.ofDays(30);

    private final String location;
    private final Instant now;
    private final Findings findings;

    CertificateCheck(String location, Instant now, Findings findings) {
        this.location = location;
        this.now = now;
        this.findings = findings;
    }

    void checkNodeCertificate(String description, Instant notAfter) {
        checkExpiry(description, notAfter, ERROR_THRESHOLD, NODE_ADVICE);
    }

    /**
     * Checks the certificate that clients see at a URL. A short-lived certificate is usually renewed automatically, so
     * its approaching expiry is only a warning.
     */
    void checkServedCertificate(String subject, Instant notBefore, Instant notAfter) {
        checkExpiry(
                subject,
                notAfter,
                notBefore.plus(WARNING_THRESHOLD).isAfter(notAfter) ? Duration.ZERO : ERROR_THRESHOLD,
                SERVED_ADVICE);
    }

    private void checkExpiry(String description, Instant notAfter, Duration errorThreshold, String advice) {
        Duration remaining = Duration.between(now, notAfter);
        if (remaining.isNegative()) {
            findings.addError(
                    "certificates",
                    location,
                    description + ": expired " + Cell.formatDuration(remaining.negated()) + " ago",
                    advice);
        } else if (remaining.compareTo(errorThreshold) < 0) {
            findings.addError(
                    "certificates", location, description + ": expires in " + Cell.formatDuration(remaining), advice);
        } else if (remaining.compareTo(WARNING_THRESHOLD) < 0) {
            findings.addWarning(
                    "certificates", location, description + ": expires in " + Cell.formatDuration(remaining), advice);
        } else {
            findings.addOk("certificates", location, description + ": valid for " + remaining.toDays() + " more days");
        }
    }
}

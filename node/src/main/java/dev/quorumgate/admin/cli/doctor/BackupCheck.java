package dev.quorumgate.admin.cli.doctor;

import dev.quorumgate.common.text.Quantities;
import dev.quorumgate.proto.admin.DiagnoseReply;
import java.time.Duration;
import java.util.List;

/** Checks that scheduled backups succeed on the members that have them enabled. */
final class BackupCheck {
    private static final String BACKUPS = "backups";

    private BackupCheck() {}

    static void run(List<DiagnoseReply> replies, Findings findings) {
        replies.stream()
                .filter(DiagnoseReply::hasBackups)
                .forEach(reply -> checkMember(reply.getReport().getMember().getName(), reply.getBackups(), findings));
    }

    private static void checkMember(String member, DiagnoseReply.Backups backups, Findings findings) {
        if (backups.getProblem().isEmpty()) {
            findings.addOk(
                    BACKUPS,
                    member,
                    "every " + Quantities.formatShortDuration(Duration.ofSeconds(backups.getIntervalSeconds()))
                            + (backups.getNewestFile().isEmpty()
                                    ? "; the first backup is not complete yet"
                                    : "; the newest is " + backups.getNewestFile()));
        } else {
            findings.addError(
                    BACKUPS,
                    member,
                    "scheduled backups fail: " + backups.getProblem(),
                    "check that '" + backups.getPath()
                            + "' exists, has free space, and is writable by the node; the node retries every minute");
        }
    }
}

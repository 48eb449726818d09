package dev.quorumgate.admin.cli.doctor;

import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.common.text.ByteCount;
import dev.quorumgate.proto.admin.DiagnoseReply;
import dev.quorumgate.proto.admin.NodeReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks one node's diagnostics: flags, connectivity, clock, disk, memory, JVM, time zone data, file limit and
 * certificates.
 */
final class NodeCheck {
    /**
     * The lowest acceptable open file limit. Each client connection needs a file descriptor, and the store needs
     * several hundred.
     */
    private static final long FILES_MIN = 1024;

    private static final long FILES_ADVISED = 8192;
    private static final Duration CLOCK_OFFSET_MAX = Duration.ofMillis(500);

    private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");
    private static final Map<String, String> DOUBTFUL = Map.of(
            "overlay", "it is a container's writable layer, and is deleted with the container",
            "nfs", "a network file system may lose synced data and locks",
            "nfs4", "a network file system may lose synced data and locks",
            "cifs", "a network file system may lose synced data and locks",
            "smb3", "a network file system may lose synced data and locks",
            "vboxsf", "files shared with the host may lose synced data",
            "9p", "files shared with the host may lose synced data");

    private final DiagnoseReply reply;
    private final String name;
    private final Instant now;
    private final Findings findings;

    /** The results of this node's connection probes to its peers, excluding unreachable members. */
    private final List<DiagnoseReply.Reach> reached = new ArrayList<>();

    private NodeCheck(DiagnoseReply reply, Instant now, Findings findings) {
        this.reply = reply;
        this.name = reply.getReport().getMember().getName();
        this.now = now;
        this.findings = findings;
    }

    static void run(DiagnoseReply reply, Instant now, UnreachableMemberFindings silent, Findings findings) {
        NodeCheck check = new NodeCheck(reply, now, findings);
        for (DiagnoseReply.Reach reach : reply.getReachList()) {
            if (!silent.takeReach(check.name, reach)) {
                check.reached.add(reach);
            }
        }
        reply.getFlagWarningsList()
                .forEach(warning ->
                        findings.warning("flags", check.name, warning, "correct the flags, and restart the node"));
        check.ports();
        check.clocks();
        check.disk();
        check.memory();
        check.java();
        check.timeZones();
        check.files();
        check.certificates();
    }

    private void ports() {
        int before = findings.size();
        for (DiagnoseReply.Reach reach : reached) {
            if (!reach.getProblem().isEmpty()) {
                findings.error(
                        "ports",
                        name + " to " + reach.getMember(),
                        reach.getAddress() + ": " + reach.getProblem(),
                        reach.getUnresolved()
                                ? "fix DNS resolution on " + name
                                        + " before you restart it; until then, it uses the last good address"
                                : "is " + reach.getMember()
                                        + " running, does it listen there, and do all firewalls allow connections from "
                                        + name + "?");
            }
        }
        if (!reached.isEmpty()) {
            findings.okUnlessMoreThan(before, "ports", name, "it reaches all ports of " + others());
        }
    }

    private void clocks() {
        int before = findings.size();
        for (DiagnoseReply.Reach reach : reached) {
            long millis = reach.getClockOffsetMillis();
            if (Math.abs(millis) > CLOCK_OFFSET_MAX.toMillis()) {
                findings.error(
                        "clocks",
                        name + " and " + reach.getMember(),
                        "the clock of " + reach.getMember() + " is "
                                + Cell.describe(Duration.ofMillis(Math.abs(millis)))
                                + (millis > 0 ? " ahead" : " behind"),
                        "synchronize both with NTP; push times come from the leader's clock");
            }
        }
        if (!reached.isEmpty()) {
            findings.okUnlessMoreThan(before, "clocks", name, "in sync with " + others());
        }
    }

    private String others() {
        return reached.size() == reply.getReachCount() ? "the other members" : "the members that respond";
    }

    private void disk() {
        int before = findings.size();
        NodeReport report = reply.getReport();
        long free = report.getDiskFreeBytes();
        long reserve = report.getDiskReserveBytes();
        String room = ByteCount.formatPrecisely(free) + " of " + ByteCount.formatPrecisely(report.getDiskTotalBytes())
                + " are free at '" + reply.getStoragePath() + "' (" + reply.getStorageKind() + ")";
        String advice = "free some space, or stop the node and move the data to a larger disk (--storage.path)";
        if (free < reserve) {
            findings.error("disk", name, room + ", less than --storage.reserve", advice);
        } else if (free < 4 * reserve) {
            findings.warning(
                    "disk",
                    name,
                    room + "; below " + ByteCount.formatPrecisely(reserve) + " pushes are rejected",
                    advice);
        }
        if (IN_MEMORY.contains(reply.getStorageKind())) {
            findings.error(
                    "disk",
                    name,
                    "'" + reply.getStoragePath() + "' is " + reply.getStorageKind()
                            + ": it is in memory, and does not survive a restart",
                    "put --storage.path on a disk");
        }
        String doubt = DOUBTFUL.get(reply.getStorageKind());
        if (doubt != null) {
            findings.warning(
                    "disk",
                    name,
                    "'" + reply.getStoragePath() + "' is " + reply.getStorageKind() + ": " + doubt,
                    "put --storage.path on a local disk or on a volume");
        }
        findings.okUnlessMoreThan(before, "disk", name, room);
    }

    private void memory() {
        NodeReport report = reply.getReport();
        if (reply.getHeapHolders().isEmpty()) {
            return; // older versions do not report heap usage
        }
        String found = "its heap is " + ByteCount.formatPrecisely(report.getHeapBytes()) + "; estimated usage: "
                + reply.getHeapHolders();
        if (report.getHeapIsTight()) {
            findings.warning(
                    "memory",
                    name,
                    found + "; the heap is so full that the trash, OTLP senders and idempotency keys have less space",
                    "delete groups or series, or give all members more memory (" + Alarm.HEAP_SETTING + ")");
        } else {
            findings.ok("memory", name, found);
        }
    }

    private void java() {
        if (reply.getJavaProfile().isEmpty()) {
            return;
        }
        String found = "Java " + reply.getJavaVersion() + ", profile " + reply.getJavaProfile();
        if (reply.getUsesJavaCache()) {
            findings.ok("java", name, found + ", with its AOT cache");
        } else if (reply.getJavaCacheFile().isEmpty()) {
            findings.ok("java", name, found + ", without an AOT cache");
        } else {
            findings.warning(
                    "java",
                    name,
                    found + "; the JVM has rejected its AOT cache '" + reply.getJavaCacheFile()
                            + "', so startup and the first burst of pushes are slower",
                    "if the package was copied without preserving file modification times,"
                            + " unpack it again or run 'quorumgate prepare'; with a Java agent or a flight recording, this is expected;"
                            + " otherwise QUORUMGATE_JAVA_OPTS=-Xlog:aot shows why");
        }
    }

    private void timeZones() {
        List<String> zones = reply.getScheduleZonesList();
        if (zones.isEmpty()) {
            return;
        }
        if (reply.getSystemTzdataVersion().compareTo(reply.getJavaTzdataVersion()) <= 0) {
            findings.ok(
                    "time zones",
                    name,
                    "its JRE has time zone data " + reply.getJavaTzdataVersion()
                            + ", and no newer data was found on its operating system");
            return;
        }
        findings.warning(
                "time zones",
                name,
                "its JRE has time zone data " + reply.getJavaTzdataVersion() + ", but its operating system has "
                        + reply.getSystemTzdataVersion() + "; schedules may be off in " + String.join(", ", zones),
                "install a package that was built with a newer JDK, or set QUORUMGATE_JAVA_HOME to an up-to-date Java;"
                        + " then restart the node");
    }

    private void files() {
        long limit = reply.getFileLimit();
        String found = reply.getFilesOpen() + " files are open, the limit is " + limit + "";
        String advice = "raise the limit: LimitNOFILE=65536 in the systemd unit, or ulimit -n";
        if (limit <= 0) {
            findings.warning("file limit", name, "the system does not report it", "check ulimit -n");
        } else if (limit < FILES_MIN || reply.getFilesOpen() > limit / 10 * 9) {
            findings.error("file limit", name, found, advice);
        } else if (limit < FILES_ADVISED) {
            findings.warning("file limit", name, found + "; each client connection needs a file descriptor", advice);
        } else {
            findings.ok("file limit", name, found);
        }
    }

    private void certificates() {
        for (DiagnoseReply.CertificateInfo certificate : reply.getCertificatesList()) {
            String which = certificate.getUse() + " '" + certificate.getFile() + "', " + certificate.getSubject();
            String host = certificate.getMissingHost();
            if (host.isEmpty()) {
                Instant end = Instant.ofEpochSecond(certificate.getNotAfterSeconds());
                new CertificateCheck(name, now, findings).ofNode(which, end);
            } else {
                findings.error(
                        "certificates",
                        name,
                        which + ": it is not valid for " + host + ", so the other members reject this node",
                        "copy the directory created by 'quorumgate tls node " + host
                                + "' to this machine; no restart is needed");
            }
        }
    }
}

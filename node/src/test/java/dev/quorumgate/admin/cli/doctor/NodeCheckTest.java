package dev.quorumgate.admin.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.admin.cli.doctor.Findings.Severity;
import dev.quorumgate.proto.admin.DiagnoseReply;
import dev.quorumgate.proto.admin.StatusReply;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class NodeCheckTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final long RESERVE = 256L << 20;

    static Stream<Arguments> problemCases() {
        return Stream.of(
                problemCase("WARNING disk", reply -> setFreeDiskSpace(reply, 3 * RESERVE)),
                problemCase("ERROR disk", reply -> setFreeDiskSpace(reply, RESERVE - 1)),
                problemCase("ERROR disk", reply -> reply.setStorageKind("tmpfs")),
                problemCase("WARNING disk", reply -> reply.setStorageKind("overlay")),
                problemCase("WARNING disk", reply -> reply.setStorageKind("nfs4")),
                problemCase("WARNING file limit", reply -> reply.setFileLimit(4096)),
                problemCase("ERROR file limit", reply -> reply.setFileLimit(1023)),
                problemCase("ERROR file limit", reply -> reply.setFilesOpen(59_000)),
                problemCase("WARNING file limit", reply -> reply.setFileLimit(0)),
                problemCase("WARNING java", reply -> reply.setUsesJavaCache(false)),
                problemCase("ERROR clocks", reply -> reply.getReachBuilder(0).setClockOffsetMillis(-501)),
                problemCase("ERROR ports", reply -> reply.getReachBuilder(0).setProblem("Connection refused")),
                problemCase("WARNING certificates", reply -> setCertificateExpiry(reply, Duration.ofDays(29))),
                problemCase("ERROR certificates", reply -> setCertificateExpiry(reply, Duration.ofDays(6))),
                problemCase("ERROR certificates", reply -> setCertificateExpiry(reply, Duration.ofDays(-1))));
    }

    @Test
    void reportsOkForHealthyNode() {
        assertThat(runCheck(healthyReply()))
                .containsExactly(
                        "OK ports", "OK clocks", "OK disk", "OK memory", "OK java", "OK file limit", "OK certificates");
    }

    @ParameterizedTest(name = "{index}: {0}")
    @MethodSource("problemCases")
    void reportsEachProblemSeparately(String finding, Consumer<DiagnoseReply.Builder> fault) {
        DiagnoseReply.Builder reply = healthyReply();
        fault.accept(reply);

        List<String> findings = runCheck(reply);

        assertThat(findings).filteredOn(each -> !each.startsWith("OK")).containsExactly(finding);
    }

    @ParameterizedTest
    @CsvSource({"true, no such name, fix DNS resolution", "false, No subject alternative DNS name, is n2 running"})
    void suggestsDnsFixOnlyForFailedLookup(boolean isUnresolved, String problem, String advice) {
        DiagnoseReply.Builder reply = healthyReply();
        reply.getReachBuilder(0).setProblem(problem).setUnresolved(isUnresolved);
        Findings findings = new Findings();

        NodeCheck.run(reply.build(), NOW, new UnreachableMemberFindings(StatusReply.getDefaultInstance()), findings);

        assertThat(findings.toList()).anyMatch(each -> each.advice().startsWith(advice));
    }

    @ParameterizedTest
    @CsvSource({
        "2026c, 1, true",
        "2027a, 1, true",
        "2027a, 0, false",
        "2026b, 1, false",
        "2025c, 1, false",
        "'', 1, false"
    })
    void warnsOfStaleTzdataOnlyIfSchedulesUseTimeZones(String system, int zones, boolean warns) {
        DiagnoseReply.Builder reply = healthyReply()
                .setJavaTzdataVersion("2026b")
                .setSystemTzdataVersion(system)
                .addAllScheduleZones(List.of("America/Vancouver").subList(0, zones));

        assertThat(runCheck(reply).contains("WARNING time zones")).isEqualTo(warns);
    }

    private static Arguments problemCase(String finding, Consumer<DiagnoseReply.Builder> fault) {
        return Arguments.of(finding, fault);
    }

    private static List<String> runCheck(DiagnoseReply.Builder reply) {
        Findings findings = new Findings();
        NodeCheck.run(reply.build(), NOW, new UnreachableMemberFindings(StatusReply.getDefaultInstance()), findings);
        findings.toList().stream()
                .filter(each -> each.severity() != Severity.OK)
                .forEach(each -> assertThat(each.advice()).as(each.message()).isNotEmpty());
        return findings.toList().stream()
                .map(each -> each.severity() + " " + each.check())
                .toList();
    }

    private static DiagnoseReply.Builder healthyReply() {
        DiagnoseReply.Builder reply = DiagnoseReply.newBuilder()
                .setFileLimit(65_536)
                .setFilesOpen(200)
                .setJavaProfile("burst")
                .setJavaCacheFile("classes")
                .setUsesJavaCache(true)
                .setStoragePath("/data")
                .setStorageKind("ext4");
        setFreeDiskSpace(reply, 10 * RESERVE);
        reply.getReportBuilder().getMemberBuilder().setName("n1");
        reply.addReachBuilder().setMember("n2").setAddress("h2:9192").setClockOffsetMillis(499);
        setCertificateExpiry(reply, Duration.ofDays(31));
        return reply;
    }

    private static void setFreeDiskSpace(DiagnoseReply.Builder reply, long free) {
        reply.getReportBuilder()
                .setDiskFreeBytes(free)
                .setDiskTotalBytes(100L << 30)
                .setDiskReserveBytes(RESERVE);
    }

    private static void setCertificateExpiry(DiagnoseReply.Builder reply, Duration remaining) {
        reply.clearCertificates()
                .addCertificatesBuilder()
                .setUse("nodes")
                .setFile("/etc/n1.crt")
                .setSubject("CN=n1")
                .setNotAfterSeconds(NOW.plus(remaining).getEpochSecond());
    }
}

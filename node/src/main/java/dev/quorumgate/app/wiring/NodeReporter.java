package dev.quorumgate.app.wiring;

import dev.quorumgate.cluster.health.Readiness;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.JoiningNode;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.ReplicationStatistics;
import dev.quorumgate.cluster.model.StopPermission;
import dev.quorumgate.cluster.peer.ReportSource;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.cluster.reports.MemberStatus;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.rules.RulesError;
import dev.quorumgate.gateway.rules.RulesFile;
import dev.quorumgate.gateway.telemetry.OutdatedLogins;
import dev.quorumgate.gateway.telemetry.RefusalLog;
import dev.quorumgate.proto.admin.MemberAddress;
import dev.quorumgate.proto.admin.Role;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Builds this node's status report, for other members and for operators. Thread-safe. */
public final class NodeReporter {
    private static final int RULES_ERROR_LENGTH_MAX = 1000;

    private final Supplier<Member> self;
    private final String version;
    private final RaftNode node;
    private final Readiness readiness;
    private final NodeAlarms alarms;
    private final RefusalLog refusals;
    private final OutdatedLogins logins;
    private final Supplier<List<RulesError>> rulesErrors;
    private final Supplier<String> webUrl;
    private final Optional<RulesFile> rulesFile;
    private final BooleanSupplier hasStarted;
    private final Clock clock;
    private final Instant startedAt;

    public NodeReporter(
            Supplier<Member> self,
            String version,
            RaftNode node,
            Readiness readiness,
            NodeAlarms alarms,
            RefusalLog refusals,
            OutdatedLogins logins,
            Supplier<String> webUrl,
            Optional<RulesFile> rulesFile,
            Supplier<List<RulesError>> rulesErrors,
            BooleanSupplier hasStarted,
            Clock clock,
            Instant startedAt) {
        this.self = self;
        this.version = version;
        this.node = node;
        this.readiness = readiness;
        this.alarms = alarms;
        this.refusals = refusals;
        this.logins = logins;
        this.rulesErrors = rulesErrors;
        this.webUrl = webUrl;
        this.rulesFile = rulesFile;
        this.hasStarted = hasStarted;
        this.clock = clock;
        this.startedAt = startedAt;
    }

    Member self() {
        return self.get();
    }

    StopPermission stopPermission() {
        return readiness.stopPermission();
    }

    NodeReport buildReportWith(ReportSource.Attachment attachment) {
        return switch (attachment) {
            case NONE -> buildReport();
            case REFUSED_PUSHES -> buildReport().withRefusedPushes(refusals.entries());
            case OUTDATED_LOGINS -> buildReport().withOutdatedLogins(logins.entries());
        };
    }

    NodeReport buildReport() {
        Optional<RaftStatus> status = node.status();
        Optional<ReplicationStatistics> statistics = node.statistics();
        StateView view = node.latestView();
        Instant now = clock.instant();
        NodeReport.Disk disk = alarms.diskSpace();
        ClusterConfiguration configuration = node.configuration();
        dev.quorumgate.proto.admin.NodeReport.Builder report = dev.quorumgate.proto.admin.NodeReport.newBuilder()
                .setMember(self.get().toProto())
                .setWebUrl(webUrl.get())
                .setVersion(version)
                .setRole(
                        status.map(raftStatus -> toProtoRole(raftStatus.role())).orElse(Role.SILENT))
                .setLeader(node.leader().map(leader -> leader.id().toString()).orElse(""))
                .setTerm(status.map(RaftStatus::term).orElse(0L))
                .setCommitIndex(status.map(RaftStatus::commitIndex).orElse(-1L))
                .setAppliedIndex(view.position().appliedIndex())
                .setSnapshotIndex(status.map(RaftStatus::snapshotIndex).orElse(-1L))
                .setConfigurationIndex(configuration.index())
                .addAllVoters(toProtoAddresses(configuration.voters()))
                .addAllNonVoters(toProtoAddresses(configuration.nonVoters()))
                .setGroups(view.byKey().size())
                .setSeries(view.pushedSeriesCount())
                .setStoreBytes(statistics.map(ReplicationStatistics::storeBytes).orElse(0L))
                .setLogBytes(node.logBytesSinceSnapshot())
                .setDiskFreeBytes(disk.freeBytes())
                .setDiskTotalBytes(disk.totalBytes())
                .setDiskReserveBytes(disk.reserveBytes())
                .addAllAlarms(alarms.registry().activeAlarms().stream()
                        .map(Alarm::toProto)
                        .toList())
                .setDrained(readiness.isDrained())
                .setStopState(readiness.stopState())
                .setUnreadyBecause(readiness.notReadyReason().orElse(""))
                .setImpairedBecause(node.fencingState().cause().orElse(""))
                .addAllUnreachable(node.fencingState().unreachable().stream()
                        .map(NodeId::toString)
                        .toList())
                .putAllStateHashes(node.stateHashes())
                .setDiverged(node.divergence().isPresent())
                .addAllRaftUnreachable(node.fencingState().raftUnreachable().stream()
                        .map(NodeId::toString)
                        .toList())
                .setSyncMillis(node.fencingState().syncLatency().toMillis())
                .setElectionTimeoutMillis(node.settings().electionTimeout().toMillis())
                .setStarting(!hasStarted.getAsBoolean())
                .setTakingOver(readiness.isTakingOver())
                .setUptimeSeconds(Duration.between(startedAt, now).toSeconds())
                .setClockNanos(TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano())
                .setLogFormatMax(LogFormat.NEWEST)
                .setHeapBytes(alarms.heapReport().budgets().heapBytes())
                .setGroupBytes(alarms.heapReport().groupBytes())
                .setHeapIsTight(alarms.heapReport().isUnderPressure())
                .setEntryBytesMax(node.entryBytesMax())
                .addAllFollowers(
                        statistics.map(ReplicationStatistics::followers).orElse(List.of()))
                .addAllWaiting(toProtoAddresses(
                        node.joiningNodes().stream().map(JoiningNode::node).toList()))
                .addAllLeaderless(alarms.memberReports().snapshot(configuration, node.id()).stream()
                        .filter(MemberStatus::isLeaderless)
                        .map(other -> other.member().id().toString())
                        .toList())
                .setPushesRefusedBecause(alarms.pushRefusalReason().orElse(""));
        rulesFile.ifPresent(file -> report.setRulesFile(file.path().toString())
                .setRulesFileHash(file.content().map(RulesFile.Content::hash).orElse("")));
        rulesErrors
                .get()
                .forEach(error -> report.addRulesErrorsBuilder()
                        .setFile(error.file())
                        .setText(Utf16.truncate(error.text(), RULES_ERROR_LENGTH_MAX)));
        node.overdueIndex().ifPresent(report::setOverdueIndex);
        node.barrierView()
                .ifPresent(barrierView -> report.setMarkedIndex(
                                barrierView.position().appliedIndex())
                        .setMarkedHash(barrierView.position().comparableHash())
                        .setMarkedGroups(barrierView.byKey().size()));
        return new NodeReport(report.build());
    }

    private static Role toProtoRole(RaftStatus.Role role) {
        return role == RaftStatus.Role.NONE ? Role.SILENT : Role.valueOf(role.name());
    }

    private static List<MemberAddress> toProtoAddresses(List<Member> members) {
        return members.stream().map(Member::toProto).toList();
    }
}

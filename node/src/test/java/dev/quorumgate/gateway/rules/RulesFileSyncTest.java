package dev.quorumgate.gateway.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.gateway.push.ExportReplica;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what the first of three voters does with its file, given the files that the voters report. */
class RulesFileSyncTest {
    private static final String TEXT = "rules: [{match: '{}', aggregate: true}]";

    private final ExportReplica cluster = new ExportReplica(1 << 20);
    private final List<Member> voters = SampleReport.MEMBERS.voters();
    private final RulesFileSync sync;
    private long nowNanos;
    private List<Omission> omissions = List.of();
    private int attempts;

    RulesFileSyncTest(@TempDir Path directory) throws IOException {
        RulesFile file = new RulesFile(Files.writeString(directory.resolve("rules.yml"), TEXT));
        file.poll(0);
        file.poll(Duration.ofMinutes(1).toNanos());
        sync = new RulesFileSync(file, voters.get(0).id(), () -> nowNanos);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            same same down    | 1 | ''
            same other same   | 1 | ''
            same other other  | 0 | has another file
            same invalid down | 0 | has no valid file
            same none none    | 0 | ''
            same none down    | 0 | does not respond
            """)
    void appliesOnlyTheFileOfAMajority(String files, long version, String alarm) {
        runFor(Duration.ofSeconds(10), files);
        assertThat(cluster.latestView().rules().version()).isEqualTo(version);
        assertThat(sync.findProblem()).isEmpty();

        runFor(RulesFileSync.DIFFERENCE_MAX, files);

        assertThat(sync.findProblem().orElse("")).contains(alarm);
        assertThat(sync.findProblem().isEmpty()).isEqualTo(alarm.isEmpty());
    }

    @Test
    void newNodeWaitsForMajorityEvenIfItsFileEqualsTheStoredRules() {
        cluster.replica.run(TestRules.set(TEXT));
        sync.startWaiting();

        runFor(RulesFileSync.WAITING_DIFFERENCE_MAX.plusSeconds(5), "same none none");
        assertThat(sync.findWaitReason()).get().asString().contains("lacks the flag");
        assertThat(sync.findProblem()).isPresent();

        runFor(Duration.ofSeconds(2), "same same none");
        assertThat(sync.findWaitReason()).isEmpty();
        assertThat(sync.findProblem()).isEmpty();
    }

    @Test
    void doesNotRevertChangeThatHappensWhileReportsAreCollected() {
        runFor(RulesFileSync.FOLLOWER_DELAY, "same same same");
        assertThat(cluster.latestView().rules().version()).isZero();

        run(() -> {
            cluster.replica.run(TestRules.set("rules: [] # newer"));
            return reports("same same same");
        });

        assertThat(cluster.latestView().rules().document().text()).endsWith("newer");
    }

    @Test
    void rejectedFileRaisesAlarmAtOnceAndIsRetriedSlowly() {
        omissions = List.of(new Omission("", "the access section", "all is open", "write", "access: [...]"));

        runFor(Duration.ofSeconds(10), "same same same");
        assertThat(sync.findProblem()).get().asString().contains("without the access section", "access: [...]");
        assertThat(attempts).isEqualTo(1);

        omissions = List.of();
        runFor(RulesFileSync.REJECTION_RETRY_DELAY, "same same same");
        assertThat(cluster.latestView().rules().version()).isEqualTo(1);
        assertThat(sync.findProblem()).isEmpty();
    }

    private void runFor(Duration time, String files) {
        for (long end = nowNanos + time.toNanos();
                nowNanos < end;
                nowNanos += Duration.ofSeconds(1).toNanos()) {
            run(() -> reports(files));
        }
    }

    private void run(Supplier<CompletableFuture<ClusterView>> reports) {
        sync.run(new RulesFileSync.Cluster(cluster, reports, (rules, version, actor) -> {
            attempts++;
            if (!omissions.isEmpty()) {
                throw new OmissionException(omissions);
            }
            cluster.replica.run(new Command.SetRules(rules, OptionalLong.of(version)));
            return List.of();
        }));
    }

    private CompletableFuture<ClusterView> reports(String files) {
        List<NodeReport> reports = new ArrayList<>();
        String[] kinds = files.split(" ", -1);
        for (int i = 0; i < kinds.length; i++) {
            if (!kinds[i].equals("down")) {
                reports.add(new NodeReport(dev.quorumgate.proto.admin.NodeReport.newBuilder()
                        .setMember(voters.get(i).toProto())
                        .setRulesFile(kinds[i].equals("none") ? "" : "/rules.yml")
                        .setRulesFileHash(Map.of("same", RulesFile.hash(TEXT), "other", "1")
                                .getOrDefault(kinds[i], ""))
                        .build()));
            }
        }
        return CompletableFuture.completedFuture(ClusterView.of(SampleReport.MEMBERS, reports.stream()));
    }
}

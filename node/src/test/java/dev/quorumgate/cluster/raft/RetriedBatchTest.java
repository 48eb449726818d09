package dev.quorumgate.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.raft.base.ProposeResult;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.codec.Proposal;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RetriedBatchTest {
    @Test
    void retryAfterSnapshotAndRestartIsNotAggregatedTwice(@TempDir Path storage) throws Exception {
        UUID cluster = UUID.randomUUID();
        Proposal batch = new Proposal(
                new Proposal.Id(Proposal.newClientId(), 1),
                CommandCodec.encode(Stream.of(
                                TestRules.set("rules: [{match: '{}', aggregate: true}]"),
                                TestRules.put(TestPushes.key("a"), "c_total 1\n"))
                        .map(CommandCodec::encode)
                        .toList()));
        StateView.Position afterFirstApply;
        try (TestNode node = TestNode.start(storage, cluster, 20_000)) {
            await().until(() -> node.propose(batch) instanceof ProposeResult.Applied);
            afterFirstApply = node.read().position();
            await("new rules cause a snapshot").until(() -> node.snapshotIndex() >= afterFirstApply.appliedIndex());
        }

        try (TestNode node = TestNode.start(storage, cluster, 20_000)) {
            await().until(() -> node.propose(batch) instanceof ProposeResult.Applied);

            assertThat(node.read().position().stateHash()).isEqualTo(afterFirstApply.stateHash());
        }
    }
}

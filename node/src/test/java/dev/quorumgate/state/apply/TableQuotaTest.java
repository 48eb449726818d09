package dev.quorumgate.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.push.ExportReplica;
import dev.quorumgate.metrics.parse.otlp.TestExports;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.storage.codec.CommandCodec;
import io.opentelemetry.proto.metrics.v1.Metric;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the trash, sender and idempotency key tables stay within the quota set by the leader, and shrink to a
 * lower quota with bounded work per log entry.
 */
@Tag("slow")
class TableQuotaTest {
    private static final int ROWS = 3000;
    private static final TableQuota SMALL = new TableQuota(10_000, 20_000, 100);

    private final ExportReplica exports = new ExportReplica(16 << 20);
    private final TestReplica replica = exports.replica;

    @Test
    void tablesShrinkToQuotaInBackgroundAndKeepNewestRows() {
        fillTables();
        assertThat(usedQuota().min(SMALL)).isEqualTo(SMALL);

        replica.limitTables(SMALL);
        replica.drainBacklog();

        assertUsageIsNearQuota();
        replica.applyAll(List.of(idempotentPush(ROWS - 1)));
        export(ROWS - 1);
        assertThat(exports.total("sums", "c").getCounter().getValue()).isEqualTo(ROWS);
        assertThat(exports.total("etl", "rows_total").getCounter().getValue()).isEqualTo(ROWS);
    }

    @Test
    void tablesDoNotGrowBeyondTheQuota() {
        replica.limitTables(SMALL);
        replica.limitTrash(SMALL.trashBytes());

        fillTables();

        assertUsageIsNearQuota();
    }

    @Test
    void leaderWritesQuotaIntoEntry() throws IOException {
        byte[] entry = CommandCodec.encodeLeaderFields(1, LogFormat.NEWEST, 0, SMALL);

        assertThat(CommandCodec.decode(1, ByteBuffer.wrap(entry)).quota()).isEqualTo(SMALL);
    }

    private void assertUsageIsNearQuota() {
        assertThat(usedQuota().keys()).isEqualTo(SMALL.keys());
        assertThat(usedQuota().senderBytes()).isBetween(SMALL.senderBytes() / 2, SMALL.senderBytes());
        assertThat(usedQuota().trashBytes()).isBetween(SMALL.trashBytes() / 2, SMALL.trashBytes());
    }

    private TableQuota usedQuota() {
        return replica.view().history().usedQuota();
    }

    private void fillTables() {
        replica.run(TestRules.set("rules: [{match: '{job=\"sums\"}', aggregate: true}]"));
        replica.applyAll(IntStream.range(0, ROWS)
                .mapToObj(TableQuotaTest::idempotentPush)
                .toList());
        for (int i = 0; i < ROWS; i++) {
            export(i);
            replica.applyAll(List.of(
                    TestRules.put(TestPushes.key("gone" + i), "m 1\n"),
                    new Command.Delete(TestPushes.key("gone" + i))));
        }
    }

    private void export(int process) {
        Metric.Builder rows = TestExports.counter("rows", TestExports.CUMULATIVE, 1);
        rows.getSumBuilder().getDataPointsBuilder(0).setStartTimeUnixNano(TestExports.START + process);
        replica.advanceTime(Duration.ofMillis(1));
        exports.export(TestExports.ofProcess("p" + process, rows));
    }

    private static Command idempotentPush(int key) {
        return new Command.Request(
                TestRules.put(TestPushes.key("sums"), "# TYPE c counter\nc 1\n"),
                List.of(),
                Optional.of(new UUID(1, key)));
    }
}

package dev.quorumgate.storage.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.rules.JobSettingsParser;
import dev.quorumgate.proto.log.Command;
import dev.quorumgate.proto.log.Family;
import dev.quorumgate.proto.log.LogEntry;
import dev.quorumgate.proto.log.Push;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.RandomLog;
import dev.quorumgate.state.apply.RandomRuleLog;
import dev.quorumgate.state.apply.RandomRunLog;
import dev.quorumgate.state.apply.StateTransition;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command.Ping;
import dev.quorumgate.state.command.Command.SetRules;
import dev.quorumgate.state.command.Command.Signal;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class CommandCodecTest {
    static IntStream seeds() {
        return IntStream.range(0, 100);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void roundTripsEntriesWithLeaderTimestamp(int seed) throws IOException {
        for (Batch batch : new RandomLog(seed, 30).generateWithRestores(20)) {
            ByteArrayOutputStream entry = new ByteArrayOutputStream();
            entry.write(CommandCodec.encode(
                    batch.commands().stream().map(CommandCodec::encode).toList()));
            entry.write(CommandCodec.encodeLeaderFields(
                    batch.proposedAtNanos(),
                    batch.format(),
                    batch.trashBytesMax().orElse(0),
                    batch.quota()));

            assertThat(CommandCodec.decode(batch.index(), ByteBuffer.wrap(entry.toByteArray())))
                    .isEqualTo(batch);
        }
    }

    @Test
    void roundTripsConditionalRulesUpdateInFormatOfPreviousRelease() throws IOException {
        SetRules change = new SetRules(Rules.NONE, OptionalLong.of(0));

        Batch decoded =
                CommandCodec.decode(1, ByteBuffer.wrap(CommandCodec.encode(List.of(CommandCodec.encode(change)))));

        assertThat(decoded.commands()).containsExactly(change);
        assertThat(decoded.format()).isEqualTo(LogFormat.OLDEST_WRITTEN);
    }

    @Test
    void rulesAreDecodedOnceBeforeTheirEntryIsApplied() throws IOException {
        SetRules first = TestRules.set("rules: [{match: '{}', max_groups: 1}]");
        SetRules second = TestRules.set("rules: [{match: '{}', max_groups: 2}]");
        byte[] forwarded = CommandCodec.encode(List.of(CommandCodec.encode(first)));
        byte[] local = CommandCodec.encode(List.of(CommandCodec.encode(second)));

        assertThat(decodeRules(local)).isEqualTo(second.rules()).isSameAs(decodeRules(local));
        assertThat(decodeRules(forwarded)).isEqualTo(first.rules()).isNotSameAs(decodeRules(forwarded));

        CommandCodec.validateEntry(forwarded);

        assertThat(decodeRules(forwarded)).isEqualTo(first.rules()).isSameAs(decodeRules(forwarded));
    }

    private static Rules decodeRules(byte[] entry) throws IOException {
        return ((SetRules) CommandCodec.decode(1, ByteBuffer.wrap(entry))
                        .commands()
                        .get(0))
                .rules();
    }

    @ParameterizedTest
    @ValueSource(strings = {"[]", "[build, pod]"})
    void roundTripsRuleWithRunLabels(String names) throws IOException {
        SetRules change = TestRules.set("rules: [{match: '{}', run_labels: " + names + "}]");

        Batch decoded =
                CommandCodec.decode(1, ByteBuffer.wrap(CommandCodec.encode(List.of(CommandCodec.encode(change)))));

        assertThat(decoded.commands()).containsExactly(change);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "none", "build,pod"})
    void roundTripsPingWithRunLabelsAndHost(String names) throws IOException {
        JobSettings settings =
                JobSettingsParser.parse(Map.of("run_labels", List.of(names))).settings();
        Ping ping = new Ping(
                TestPushes.key("a"),
                Signal.EXIT,
                0,
                0,
                "",
                "db-1",
                settings,
                Reason.NONE,
                Reason.of("no such zone"),
                Reason.of("unreadable result"),
                true,
                StoreLimits.UNLIMITED,
                "test");

        Batch decoded =
                CommandCodec.decode(1, ByteBuffer.wrap(CommandCodec.encode(List.of(CommandCodec.encode(ping)))));

        assertThat(decoded.commands()).containsExactly(ping);
    }

    /** A log format 1 entry with a push, a failure and a deletion, written by a version without cardinality limits. */
    private static final String ENTRY_OF_FORMAT_1 =
            "080112720a700a160a080a036a6f621201610a0a0a047a6f6e651202657512460a016d10"
                    + "011a0468656c702a3922370a0c0a08696e7374616e636512000a080a036a6f621201610a"
                    + "060a01781201310a0a0a047a6f6e6512026575120909000000000000f03f180120012a0a"
                    + "31302e302e302e313a35122f122d0a160a080a036a6f621201610a0a0a047a6f6e651202"
                    + "65751207626563617573651a0a31302e302e302e323a36120e1a0c0a0a0a080a036a6f62"
                    + "1201627900002a36fe9c9717";

    @Test
    void readsFormat1EntriesWithTheirOriginalMeaning() throws IOException {
        byte[] entry = HexFormat.of().parseHex(ENTRY_OF_FORMAT_1);

        StateTransition transition =
                CommandExecutor.apply(StateView.EMPTY, CommandCodec.decode(5, ByteBuffer.wrap(entry)));

        // The state hash that the old version computed for this entry.
        assertThat(transition.next().position())
                .isEqualTo(new StateView.Position(5, 3, 1_700_000_000_000_000_000L, -6111616244661958936L));
        Group group = Objects.requireNonNull(transition.next().byKey().get(TestPushes.key("a", "zone", "eu")));
        assertThat(group.failure().reason().text()).isEqualTo("because");
        assertThat(transition.next().byKey().size()).isEqualTo(1);
    }

    @Test
    void roundTripsRulesClientRequestsAndPings() throws IOException {
        List<Batch> batches = new ArrayList<>(new RandomRuleLog(1, StateView.EMPTY).generateBatches(1000));
        batches.addAll(new RandomRunLog(1).generateBatches(300));
        for (Batch batch : batches) {
            byte[] entry = CommandCodec.encode(
                    batch.commands().stream().map(CommandCodec::encode).toList());

            assertThat(CommandCodec.decode(1, ByteBuffer.wrap(entry)).commands())
                    .isEqualTo(batch.commands());
        }
    }

    @Test
    void roundTripsMultiEntryDeletionCommands() throws IOException {
        List<dev.quorumgate.state.command.Command> steps = List.of(
                dev.quorumgate.state.command.Command.DeleteMatching.asOfSequence(
                        StateView.EMPTY.position().sequence(), GroupSelector.ALL, OptionalLong.of(3)),
                new dev.quorumgate.state.command.Command.DeleteGroups(
                        List.of(TestPushes.key("a")),
                        dev.quorumgate.state.command.Command.Purpose.DELETE,
                        OptionalLong.of(4),
                        true),
                new dev.quorumgate.state.command.Command.Resume(4));
        byte[] entry =
                CommandCodec.encode(steps.stream().map(CommandCodec::encode).toList());

        assertThat(CommandCodec.decode(1, ByteBuffer.wrap(entry)).commands()).isEqualTo(steps);
    }

    @Test
    void roundTripsDeferredAndUnfinishedOutcomes() throws IOException {
        List<Outcome> outcomes = List.of(
                new Outcome.Deferred(),
                new Outcome.Unfinished(4, 0, Outcome.ACCEPTED),
                new Outcome.Unfinished(5, 6, new Outcome.Accepted(6, Optional.of(new Hint.NotRestorable(2)))),
                new Outcome.Unfinished(7, 3, new Outcome.Restored(2, 1, Reason.of("because"))));
        ByteString encoded = OutcomeCodec.encode(outcomes);

        assertThat(OutcomeCodec.decode(encoded)).isEqualTo(outcomes);
    }

    @Test
    void roundTripsOutcomesAndChecksTheirCount() throws IOException {
        List<Outcome> outcomes = List.of(
                new Outcome.UnexpectedCount(7),
                new Outcome.UnexpectedCount(0),
                new Outcome.Accepted(9, Optional.empty()),
                new Outcome.Accepted(0, Optional.of(new Hint.NoSuchGroup(0))),
                new Outcome.Accepted(0, Optional.of(new Hint.AlternatingSources("10.0.0.1"))),
                new Outcome.Accepted(0, Optional.of(new Hint.PushedSince())),
                new Outcome.Accepted(0, Optional.of(new Hint.DeletedSince())),
                new Outcome.Accepted(0, Optional.of(new Hint.Unchanged())),
                Outcome.ACCEPTED,
                new Outcome.RetryTooLate(),
                new Outcome.Accepted(0, Optional.of(new Hint.Repeated())),
                new Outcome.Rejected(Outcome.Cause.LIMIT, Reason.of("because"), 3),
                new Outcome.Rejected(Outcome.Cause.INCONSISTENT, Reason.NONE, 0));
        ByteString encoded = OutcomeCodec.encode(outcomes);

        assertThat(OutcomeCodec.decode(encoded, 13)).isEqualTo(outcomes);
        assertThatThrownBy(() -> OutcomeCodec.decode(encoded, 2)).hasMessage("13 outcomes for 2 commands");
    }

    @Test
    void validationRejectsCorruptAndNewerFormatEntries() {
        byte[] newer = LogEntry.newBuilder().setFormatVersion(99).build().toByteArray();
        byte[] corrupt = LogEntry.newBuilder()
                .setFormatVersion(1)
                .addCommands(Command.newBuilder()
                        .setPush(Push.newBuilder()
                                .setScope(Push.Scope.GROUP)
                                .addFamilies(Family.newBuilder()
                                        .setName("m")
                                        .setType(1)
                                        // a metric with a declared length of 2^32 - 1 bytes
                                        .setMetrics(ByteString.copyFrom(new byte[] {34, -1, -1, -1, -1, 15}))
                                        .build()
                                        .toByteString())))
                .build()
                .toByteArray();

        assertThatThrownBy(() -> CommandCodec.validateEntry(newer)).hasMessageContaining("has format 99");
        assertThatThrownBy(() -> CommandCodec.validateEntry(new byte[] {1, 2, 3}))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> CommandCodec.validateEntry(corrupt)).hasMessageContaining("a metric of -1 bytes");
    }

    @Test
    void rejectsEntryWithNewerLogFormat() {
        byte[] entry = LogEntry.newBuilder().setFormatVersion(99).build().toByteArray();

        assertThatThrownBy(() -> CommandCodec.decode(4711, ByteBuffer.wrap(entry)))
                .hasMessage("log entry 4711 has format 99, this node reads up to " + LogFormat.NEWEST
                        + "; upgrade it, its data is intact");
    }

    @Test
    void rejectsUnknownCommands() {
        byte[] entry = LogEntry.newBuilder()
                .setFormatVersion(1)
                .addCommands(Command.getDefaultInstance())
                .build()
                .toByteArray();

        assertThatThrownBy(() -> CommandCodec.decode(7, ByteBuffer.wrap(entry)))
                .hasMessageContaining("log entry 7 holds a command that this node does not know; upgrade it");
    }

    @Test
    void reportsIndexOfCorruptEntry() {
        assertThatThrownBy(() -> CommandCodec.decode(8, ByteBuffer.wrap(new byte[] {18, 100, 1})))
                .hasMessageContaining("log entry 8 is damaged");
    }
}

package dev.quorumgate.cluster.raft;

import com.google.protobuf.TextFormat;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.parse.PushBody;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.RandomExports;
import dev.quorumgate.state.apply.RandomLog;
import dev.quorumgate.state.apply.RandomMixedLog;
import dev.quorumgate.state.apply.RandomRuleLog;
import dev.quorumgate.state.apply.RandomRunLog;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.apply.WorkLimitLog;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.PushLimits;
import dev.quorumgate.state.command.PushPolicy;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.InvalidSelectorException;
import dev.quorumgate.state.select.LabelMatcher;
import dev.quorumgate.state.view.StateView;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;

/**
 * Generates the Raft log that {@link RecordFormats} records. The log covers every command type, with each of its fields
 * and outcomes.
 */
final class FormatCoverageLog {
    private static final String TEXT = "text/plain;version=0.0.4";
    private static final String OPENMETRICS = "application/openmetrics-text;version=1.0.0";
    private static final String DELIMITED =
            "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited";
    private static final Path ALL_TYPES =
            Path.of("src/test/resources/dev/quorumgate/gateway/scrape/golden/pushed.textproto");

    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long UNLIMITED_WORK = Command.DeleteMatching.UNLIMITED_STEPS;
    private static final StoreLimits FEW_GROUPS = new StoreLimits(2, StoreLimits.NONE);
    private static final StoreLimits HIGH_LIMITS = new StoreLimits(1000, 100_000);

    private final List<Batch> batches = new ArrayList<>();

    private StateView view = StateView.EMPTY;

    private FormatCoverageLog() {}

    static List<Batch> generateBatches() throws Exception {
        FormatCoverageLog generator = new FormatCoverageLog();
        // The newest format starts from state that an older format wrote.
        generator.addAll(new RandomRuleLog(10, StateView.EMPTY).generateBatches(40));
        generator.addEntry(new Command.SetRules(Rules.NONE), new Command.Wipe());
        generator.addAll(new RandomExports(15, true).generateBatches(120));
        generator.addAll(new RandomRunLog(16).generateBatches(300));
        generator.addEntry(new Command.SetRules(Rules.NONE), new Command.Wipe());
        generator.addFormat1Entries();
        generator.addFormat2Entries();
        generator.addFormat3Entries();
        generator.addRandomEntries(11);
        generator.addRandomEntries(12);
        // The final state must contain every kind of data.
        generator.addEntry(new Command.Wipe());
        generator.addFormat1Entries();
        generator.addFormat2Entries();
        generator.addFormat5Entries();
        generator.addFormat6Entries();
        generator.addEntriesFromManyNodes();
        generator.addMixedEntries(120, true, 700);
        generator.addEntry(new Command.Wipe());
        generator.addMixedEntries(20, false, 1500);
        generator.addAll(WorkLimitLog.generateBatches(generator.view));
        generator.addMixedEntries(19, false, 60);
        return generator.batches;
    }

    private void addFormat6Entries() throws Exception {
        Command allTypesPush =
                push(TestPushes.key("all"), Command.Scope.GROUP, StoreLimits.UNLIMITED, DELIMITED, bodyWithAllTypes());
        List<Command> commands = new ArrayList<>(List.of(
                new Command.Wipe(),
                TestRules.set("rules: [{match: '{}', aggregate: true, gauges: sum}]"),
                allTypesPush));
        for (PushedFamily family : parseFamilies(DELIMITED, bodyWithAllTypes())) {
            commands.addAll(Collections.nCopies(2, TestPushes.put(TestPushes.key("all"), family)));
        }
        addEntry(commands.toArray(Command[]::new));
        addAll(new RandomRuleLog(14, view).generateBatches(400));
    }

    private void addFormat5Entries() {
        addAll(new RandomLog(13, 20).generateWithRestores(120));
    }

    private void addEntriesFromManyNodes() {
        addEntry(TestRules.set("rules: [{match: '{}', aggregate: true}]"));
        for (int i = 10; i < 50; i++) {
            addAll(List.of(new Batch(
                    0,
                    0,
                    List.of(TestPushes.put(TestPushes.key("f"))),
                    LogFormat.NEWEST,
                    OptionalLong.of(1 << 20),
                    TableQuota.UNLIMITED,
                    List.of(new Batch.Origin(Integer.toString(i), 1, 1)))));
        }
    }

    private void addMixedEntries(int seed, boolean hasUncheckedPushes, int entries) {
        RandomMixedLog log = new RandomMixedLog(seed, hasUncheckedPushes);
        for (int i = 0; i < entries; i++) {
            addAll(List.of(log.nextBatch(view, LogFormat.NEWEST)));
        }
    }

    private void addFormat1Entries() throws Exception {
        GroupingKey a = TestPushes.key("a", "zone", "eu", "path", "/a b\\ \"c\" \u00e4\ud83d\ude00", "empty", "");
        addEntry(
                push(TestPushes.key("all"), Command.Scope.GROUP, StoreLimits.UNLIMITED, DELIMITED, bodyWithAllTypes()));
        addEntry(push(
                a, Command.Scope.NAMED_FAMILIES, StoreLimits.UNLIMITED, TEXT, "# HELP extra An extra.\nextra 1e-9\n"));
        addEntry(
                push(
                        TestPushes.key("b"),
                        Command.Scope.NAMED_FAMILIES,
                        StoreLimits.UNLIMITED,
                        OPENMETRICS,
                        "# TYPE requests counter\n# HELP requests All.\nrequests_total 5 # {trace=\"1\"} 2 3\n# EOF\n"),
                push(
                        TestPushes.key("c"),
                        Command.Scope.GROUP,
                        StoreLimits.UNLIMITED,
                        TEXT,
                        "# TYPE extra counter\nextra 1\n"), // type conflict with `a`
                TestPushes.putUnchecked(TestPushes.key("d"), parseFamilies(TEXT, "# TYPE extra counter\nextra 1\n")),
                TestPushes.failure(TestPushes.key("e", "zone", "us"), "line 3: expected a value"));
        addEntry(new Command.Delete(TestPushes.key("b")), new Command.Delete(TestPushes.key("b", "zone", "none")));
        addEntry(); // an empty entry only advances the index and the time
        addEntry(TestPushes.put(TestPushes.key("f")));
        // Two hosts alternately replace the same group.
        for (int i = 0; i < 8; i++) {
            addEntry(pushFrom("10.0.0." + (1 + i % 2) + ":4000", TestPushes.key("turns"), "m " + i + "\n"));
        }
    }

    private void addFormat2Entries() throws Exception {
        addEntry(
                push(TestPushes.key("g", "zone", "eu"), Command.Scope.GROUP, HIGH_LIMITS, TEXT, "g 1\n"),
                push(TestPushes.key("h"), Command.Scope.GROUP, FEW_GROUPS, TEXT, "h 1\n"), // exceeds the group limit
                new Command.RecordFailure(TestPushes.key("i"), Reason.of("because"), FEW_GROUPS, "[::1]:5"),
                new Command.RecordFailure(
                        TestPushes.key("g", "zone", "eu"), Reason.of("because"), HIGH_LIMITS, "[::1]:5"));
        Command.Push good = push(TestPushes.key("j", "zone", "eu"), Command.Scope.GROUP, HIGH_LIMITS, TEXT, "j 1\n");
        Command.Push other = push(TestPushes.key("k", "zone", "us"), Command.Scope.GROUP, HIGH_LIMITS, TEXT, "k 1\n");
        Command.Push bad = push(TestPushes.key("l"), Command.Scope.GROUP, HIGH_LIMITS, TEXT, "# TYPE j counter\nj 1\n");
        addEntry(new Command.PushGroups(List.of(good, other)), new Command.PushGroups(List.of(other, bad)));
        addEntry(
                delete(OptionalLong.of(7), UNLIMITED_WORK, matcher("zone", LabelMatcher.Operator.EQUAL, "us")),
                delete(OptionalLong.of(2), UNLIMITED_WORK, matcher("zone", LabelMatcher.Operator.EQUAL, "us")),
                delete(
                        OptionalLong.empty(),
                        UNLIMITED_WORK,
                        matcher("job", LabelMatcher.Operator.MATCHES, "[j-k]|f"),
                        matcher("zone", LabelMatcher.Operator.NOT_EQUAL, "none"),
                        matcher("zone", LabelMatcher.Operator.NOT_MATCHES, "u.+")));
    }

    private void addFormat3Entries() throws Exception {
        LabelMatcher pattern = matcher("job", LabelMatcher.Operator.MATCHES, "g.*");
        addEntry(delete(OptionalLong.empty(), 1, pattern), delete(OptionalLong.empty(), 100_000, pattern));
    }

    private void addRandomEntries(int seed) {
        for (Batch batch : new RandomLog(seed, 20).generateBatches(60)) {
            addEntry(batch.commands().toArray(Command[]::new));
        }
    }

    private void addEntry(Command... commands) {
        long seconds = batches.size() % 5 == 4 ? -3 : 1; // simulates another leader's clock
        addAll(List.of(new Batch(0, view.position().timeNanos() + seconds * SECOND_NANOS, List.of(commands))));
    }

    private void addAll(List<Batch> newBatches) {
        for (Batch original : newBatches) {
            long index = batches.size() * 2L + 3; // leaves indexes for Raft's internal entries
            Batch batch = new Batch(
                    index,
                    original.proposedAtNanos(),
                    original.commands(),
                    original.format(),
                    original.trashBytesMax(),
                    original.quota(),
                    original.origins());
            view = CommandExecutor.apply(view, batch).next();
            batches.add(batch);
        }
    }

    private static Command.Push push(
            GroupingKey key, Command.Scope scope, StoreLimits limits, String contentType, String body)
            throws Exception {
        return push(key, scope, limits, contentType, body.getBytes(StandardCharsets.UTF_8));
    }

    private static Command.Push push(
            GroupingKey key, Command.Scope scope, StoreLimits limits, String contentType, byte[] body)
            throws Exception {
        return (Command.Push) TestPushes.command(
                key,
                scope,
                new PushPolicy(true, PushLimits.UNLIMITED, limits),
                "10.1.2.3:4567",
                parseFamilies(contentType, body));
    }

    private static Command pushFrom(String source, GroupingKey key, String text) throws Exception {
        return TestPushes.command(key, Command.Scope.GROUP, PushPolicy.CHECKED, source, parseFamilies(TEXT, text));
    }

    private static PushedFamily[] parseFamilies(String contentType, String body) throws Exception {
        return parseFamilies(contentType, body.getBytes(StandardCharsets.UTF_8));
    }

    private static PushedFamily[] parseFamilies(String contentType, byte[] body) throws Exception {
        return PushBody.of(body).parse(contentType, NameRules.UTF8, size -> {}).toArray(PushedFamily[]::new);
    }

    private static byte[] bodyWithAllTypes() throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (String text : Files.readString(ALL_TYPES).split("---\n", -1)) {
            TextFormat.parse(text, MetricFamily.class).writeDelimitedTo(body);
        }
        return body.toByteArray();
    }

    private static Command delete(OptionalLong expected, long stepsMax, LabelMatcher... matchers)
            throws InvalidSelectorException {
        return new Command.DeleteMatching(
                GroupSelector.of(List.of(matchers)), expected, stepsMax, OptionalLong.empty());
    }

    private static LabelMatcher matcher(String name, LabelMatcher.Operator operator, String value)
            throws InvalidSelectorException {
        return LabelMatcher.of(name, operator, value);
    }
}

package dev.quorumgate.cluster.raft;

import com.google.protobuf.TextFormat;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.parse.PushBody;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.HeavyLog;
import dev.quorumgate.state.apply.MixedLog;
import dev.quorumgate.state.apply.RandomExports;
import dev.quorumgate.state.apply.RandomLog;
import dev.quorumgate.state.apply.RandomRuleLog;
import dev.quorumgate.state.apply.RandomRunLog;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.PushLimits;
import dev.quorumgate.state.command.PushRules;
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
final class FormatsHistory {
    private static final String TEXT = "text/plain;version=0.0.4";
    private static final String OPENMETRICS = "application/openmetrics-text;version=1.0.0";
    private static final String DELIMITED =
            "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited";
    private static final Path ALL_TYPES =
            Path.of("src/test/resources/dev/quorumgate/gateway/scrape/golden/pushed.textproto");

    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long EVERY_STEP = Command.DeleteMatching.UNLIMITED_STEPS;
    private static final StoreLimits FEW_GROUPS = new StoreLimits(2, StoreLimits.NONE);
    private static final StoreLimits MANY = new StoreLimits(1000, 100_000);

    private final List<Batch> batches = new ArrayList<>();

    private StateView view = StateView.EMPTY;

    private FormatsHistory() {}

    static List<Batch> batches() throws Exception {
        FormatsHistory history = new FormatsHistory();
        // The newest format starts from state that an older format wrote.
        history.addAll(new RandomRuleLog(10, StateView.EMPTY).batches(40));
        history.add(new Command.SetRules(Rules.NONE), new Command.Wipe());
        history.addAll(new RandomExports(15, true).batches(120));
        history.addAll(new RandomRunLog(16).batches(300));
        history.add(new Command.SetRules(Rules.NONE), new Command.Wipe());
        history.firstFormat();
        history.secondFormat();
        history.thirdFormat();
        history.random(11);
        history.random(12);
        // The final state must contain every kind of data.
        history.add(new Command.Wipe());
        history.firstFormat();
        history.secondFormat();
        history.fifthFormat();
        history.sixthFormat();
        history.manyProposers();
        history.mixed(120, true, 700);
        history.add(new Command.Wipe());
        history.mixed(20, false, 1500);
        history.addAll(HeavyLog.batches(history.view));
        history.mixed(19, false, 60);
        return history.batches;
    }

    private void sixthFormat() throws Exception {
        Command all = push(TestPushes.key("all"), Command.Scope.GROUP, StoreLimits.UNLIMITED, DELIMITED, allTypes());
        List<Command> sums = new ArrayList<>(List.of(
                new Command.Wipe(), TestRules.set("rules: [{match: '{}', aggregate: true, gauges: sum}]"), all));
        for (PushedFamily family : families(DELIMITED, allTypes())) {
            sums.addAll(Collections.nCopies(2, TestPushes.put(TestPushes.key("all"), family)));
        }
        add(sums.toArray(Command[]::new));
        addAll(new RandomRuleLog(14, view).batches(400));
    }

    private void fifthFormat() {
        addAll(new RandomLog(13, 20).batchesWithHistory(120));
    }

    private void manyProposers() {
        add(TestRules.set("rules: [{match: '{}', aggregate: true}]"));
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

    private void mixed(int seed, boolean hasUncheckedPushes, int entries) {
        MixedLog log = new MixedLog(seed, hasUncheckedPushes);
        for (int i = 0; i < entries; i++) {
            addAll(List.of(log.next(view, LogFormat.NEWEST)));
        }
    }

    private void firstFormat() throws Exception {
        GroupingKey a = TestPushes.key("a", "zone", "eu", "path", "/a b\\ \"c\" \u00e4\ud83d\ude00", "empty", "");
        add(push(TestPushes.key("all"), Command.Scope.GROUP, StoreLimits.UNLIMITED, DELIMITED, allTypes()));
        add(push(a, Command.Scope.NAMED_FAMILIES, StoreLimits.UNLIMITED, TEXT, "# HELP extra An extra.\nextra 1e-9\n"));
        add(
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
                TestPushes.putUnchecked(TestPushes.key("d"), families(TEXT, "# TYPE extra counter\nextra 1\n")),
                TestPushes.failure(TestPushes.key("e", "zone", "us"), "line 3: expected a value"));
        add(new Command.Delete(TestPushes.key("b")), new Command.Delete(TestPushes.key("b", "zone", "none")));
        add(); // an empty entry only advances the index and the time
        add(TestPushes.put(TestPushes.key("f")));
        // Two hosts alternately replace the same group.
        for (int i = 0; i < 8; i++) {
            add(from("10.0.0." + (1 + i % 2) + ":4000", TestPushes.key("turns"), "m " + i + "\n"));
        }
    }

    private void secondFormat() throws Exception {
        add(
                push(TestPushes.key("g", "zone", "eu"), Command.Scope.GROUP, MANY, TEXT, "g 1\n"),
                push(TestPushes.key("h"), Command.Scope.GROUP, FEW_GROUPS, TEXT, "h 1\n"), // exceeds the group limit
                new Command.RecordFailure(TestPushes.key("i"), "because", FEW_GROUPS, "[::1]:5"),
                new Command.RecordFailure(TestPushes.key("g", "zone", "eu"), "because", MANY, "[::1]:5"));
        Command.Push good = push(TestPushes.key("j", "zone", "eu"), Command.Scope.GROUP, MANY, TEXT, "j 1\n");
        Command.Push other = push(TestPushes.key("k", "zone", "us"), Command.Scope.GROUP, MANY, TEXT, "k 1\n");
        Command.Push bad = push(TestPushes.key("l"), Command.Scope.GROUP, MANY, TEXT, "# TYPE j counter\nj 1\n");
        add(new Command.PushGroups(List.of(good, other)), new Command.PushGroups(List.of(other, bad)));
        add(
                delete(OptionalLong.of(7), EVERY_STEP, matcher("zone", LabelMatcher.Operator.EQUAL, "us")),
                delete(OptionalLong.of(2), EVERY_STEP, matcher("zone", LabelMatcher.Operator.EQUAL, "us")),
                delete(
                        OptionalLong.empty(),
                        EVERY_STEP,
                        matcher("job", LabelMatcher.Operator.MATCHES, "[j-k]|f"),
                        matcher("zone", LabelMatcher.Operator.NOT_EQUAL, "none"),
                        matcher("zone", LabelMatcher.Operator.NOT_MATCHES, "u.+")));
    }

    private void thirdFormat() throws Exception {
        LabelMatcher pattern = matcher("job", LabelMatcher.Operator.MATCHES, "g.*");
        add(delete(OptionalLong.empty(), 1, pattern), delete(OptionalLong.empty(), 100_000, pattern));
    }

    private void random(int seed) {
        for (Batch batch : new RandomLog(seed, 20).batches(60)) {
            add(batch.commands().toArray(Command[]::new));
        }
    }

    private void add(Command... commands) {
        long seconds = batches.size() % 5 == 4 ? -3 : 1; // simulates another leader's clock
        addAll(List.of(new Batch(0, view.position().timeNanos() + seconds * SECOND_NANOS, List.of(commands))));
    }

    private void addAll(List<Batch> more) {
        for (Batch each : more) {
            long index = batches.size() * 2L + 3; // leaves indexes for Raft's internal entries
            Batch batch = new Batch(
                    index,
                    each.proposedAtNanos(),
                    each.commands(),
                    each.format(),
                    each.trashBytesMax(),
                    each.quota(),
                    each.origins());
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
                new PushRules(true, PushLimits.UNLIMITED, limits),
                "10.1.2.3:4567",
                families(contentType, body));
    }

    private static Command from(String source, GroupingKey key, String text) throws Exception {
        return TestPushes.command(key, Command.Scope.GROUP, PushRules.CHECKED, source, families(TEXT, text));
    }

    private static PushedFamily[] families(String contentType, String body) throws Exception {
        return families(contentType, body.getBytes(StandardCharsets.UTF_8));
    }

    private static PushedFamily[] families(String contentType, byte[] body) throws Exception {
        return PushBody.of(body).parse(contentType, NameRules.UTF8).toArray(PushedFamily[]::new);
    }

    private static byte[] allTypes() throws IOException {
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

package dev.quorumgate.state.apply;

import static dev.quorumgate.state.apply.TestPushes.family;
import static dev.quorumgate.state.apply.TestPushes.key;
import static dev.quorumgate.state.apply.TestPushes.metric;
import static dev.quorumgate.state.apply.TestPushes.post;
import static dev.quorumgate.state.apply.TestPushes.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the error messages for conflicting pushes. Each starts with the Pushgateway's message, followed by the
 * conflicting types or series and the group that holds them.
 */
class ConflictMessagesTest {
    private static final GroupingKey OTHER = key("other", "zone", "eu");

    static Stream<Arguments> conflicts() {
        return Stream.of(
                arguments(
                        "type",
                        put(OTHER, family("m", MetricType.GAUGE, metric(1))),
                        put(key("a"), family("m", MetricType.COUNTER, metric(1))),
                        "collected metric \"m\" {instance=\"\",job=\"a\"} is not a GAUGE: it is pushed as counter, and"
                                + " group {job=\"other\",zone=\"eu\"} holds it as gauge"),
                arguments(
                        "series",
                        put(OTHER, family("m", MetricType.GAUGE, metric(1, "x", "1"))),
                        put(key("other"), family("m", MetricType.GAUGE, metric(1, "x", "1", "zone", "eu"))),
                        "collected metric \"m\" {instance=\"\",job=\"other\",x=\"1\",zone=\"eu\"} was collected before"
                                + " with the same name and label values: group {job=\"other\",zone=\"eu\"} holds this"
                                + " series"),
                arguments(
                        "twin",
                        put(key("a")),
                        put(key("a", "instance", "")),
                        "2 error(s) occurred:\n"
                                + "* collected metric \"push_time_seconds\" {instance=\"\",job=\"a\"} was collected before"
                                + " with the same name and label values: group {job=\"a\"} holds this series\n"
                                + "* collected metric \"push_failure_time_seconds\" {instance=\"\",job=\"a\"} was"
                                + " collected before with the same name and label values: group {job=\"a\"} holds this"
                                + " series"),
                arguments(
                        "suffix, met second",
                        put(OTHER, family("h", MetricType.HISTOGRAM, metric(1))),
                        put(key("a"), family("h_count", MetricType.GAUGE, metric(1))),
                        "collected metric named \"h_count\" collides with previously collected histogram named \"h\" in"
                                + " group {job=\"other\",zone=\"eu\"}"),
                arguments(
                        "suffix, met first",
                        put(OTHER, family("h_bucket", MetricType.GAUGE, metric(1))),
                        put(key("a"), family("h", MetricType.HISTOGRAM, metric(1))),
                        "collected histogram named \"h\" collides with previously collected metric named \"h_bucket\" in"
                                + " group {job=\"other\",zone=\"eu\"}"),
                arguments(
                        "type of an own metric",
                        put(OTHER),
                        put(key("a"), family("process_open_fds", MetricType.COUNTER, metric(1))),
                        "gathered metric family process_open_fds has type COUNTER but should have GAUGE: the gateway"
                                + " exposes a metric of this name itself"),
                arguments(
                        "suffix of an own metric",
                        put(OTHER),
                        put(key("a"), family("pushgateway_http_push_size_bytes_sum", MetricType.GAUGE, metric(1))),
                        "collected metric named \"pushgateway_http_push_size_bytes_sum\" collides with previously"
                                + " collected summary named \"pushgateway_http_push_size_bytes\": the gateway exposes it"
                                + " itself"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("conflicts")
    void messageNamesOwnerOfConflictingMetric(String name, Command before, Command refused, String message) {
        StateView view = CommandExecutor.apply(StateView.EMPTY, new Batch(1, 5, List.of(before)))
                .next();

        StateTransition transition = CommandExecutor.apply(view, new Batch(2, 7, List.of(refused)));

        assertRejected(transition, message, 0);
    }

    private static void assertRejected(StateTransition transition, String message, int position) {
        assertThat(transition.outcomes())
                .singleElement()
                .usingRecursiveComparison()
                .withComparatorForType(Comparator.comparing(Reason::text), Reason.class)
                .isEqualTo(new Outcome.Rejected(Outcome.Cause.INCONSISTENT, new Reason(message), position));
    }

    @Test
    void storesConflictMessageAsGroupFailure() {
        StateView view = CommandExecutor.apply(
                        StateView.EMPTY, new Batch(1, 5, List.of(put(OTHER, family("m", MetricType.GAUGE, metric(1))))))
                .next();

        StateView next = CommandExecutor.apply(
                        view, new Batch(2, 7, List.of(post(key("a"), family("m", MetricType.COUNTER, metric(1))))))
                .next();

        Group group = Objects.requireNonNull(next.byKey().get(key("a")));
        assertThat(group.failure().timeNanos()).isEqualTo(7);
        assertThat(group.failure().source()).isEqualTo("test");
        assertThat(group.failure().reason().text()).endsWith("group {job=\"other\",zone=\"eu\"} holds it as gauge");
    }

    @Test
    void conflictWithinMultiGroupPushNamesConflictingGroup() {
        List<Command.Push> pushes = new ArrayList<>();
        for (MetricType type : List.of(MetricType.GAUGE, MetricType.GAUGE, MetricType.COUNTER)) {
            pushes.add((Command.Push) put(key("job" + pushes.size()), family("m", type, metric(1))));
        }

        StateTransition transition =
                CommandExecutor.apply(StateView.EMPTY, new Batch(1, 5, List.of(new Command.PushGroups(pushes))));

        assertRejected(
                transition,
                "collected metric \"m\" {instance=\"\",job=\"job2\"} is not a GAUGE: it is pushed as counter, and"
                        + " group {job=\"job0\"} holds it as gauge",
                2);
        assertThat(transition.next().byKey().size())
                .as("the group of the failure alone")
                .isEqualTo(1);
        assertThat(transition.next().byKey().get(key("job2"))).isNotNull();
    }
}

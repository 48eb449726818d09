package dev.quorumgate.state.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.state.apply.TestPushes;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that an internally inconsistent push is rejected with a message that names the offending metrics. */
class PushCommandsTest {
    @Test
    void rejectionNamesMetricWithTimestamp() {
        PushedMetric timestamped =
                new PushedMetric(List.of(new Label("a", "b")), new byte[0], Optional.of("1234"), true);

        assertThat(rejectionReason(TestPushes.put(
                        TestPushes.key("j"),
                        TestPushes.family("n", MetricType.GAUGE, TestPushes.metric(1)),
                        TestPushes.family("m", MetricType.GAUGE, TestPushes.metric(1), timestamped))))
                .isEqualTo(
                        "pushed metrics must not have timestamps\n"
                                + "metric \"m\" {a=\"b\"} has the timestamp 1234; send the value alone, or start the gateway with --push.drop-timestamps");
    }

    @Test
    void rejectsSpaceSeparatedDigitsEvenWhenDroppingTimestamps() {
        PushedMetric metric = new PushedMetric(List.of(), TestPushes.metric(412).value(), Optional.of("870"), true);

        Command command = TestPushes.put(
                TestPushes.key("a"),
                TestPushes.family("m", MetricType.GAUGE, metric).withoutTimestamps());

        assertThat(((Command.RecordFailure) command).reason().text()).endsWith("without spaces between its digits");
    }

    @Test
    void rejectionNamesBothCollidingSeries() {
        assertThat(rejectionReason(TestPushes.put(
                        TestPushes.key("j", "a", "9"),
                        TestPushes.family(
                                "m",
                                MetricType.GAUGE,
                                TestPushes.metric(1, "a", "1"),
                                TestPushes.metric(1, "b", "1"),
                                TestPushes.metric(1, "a", "2")))))
                .isEqualTo(
                        "collected metric \"m\" {a=\"9\",instance=\"\",job=\"j\"} was collected before with the same name"
                                + " and label values: this push contains it twice, as {a=\"1\"} and {a=\"2\"}");
    }

    @Test
    void groupingLabelsReplacePushedLabels() {
        Command.Push push = (Command.Push) TestPushes.put(
                TestPushes.key("j", "b", "grouping", "z", "grouping"),
                TestPushes.family(
                        "m",
                        MetricType.GAUGE,
                        TestPushes.metric(1, "y", "own", "job", "own", "b", "own", "a", "own"),
                        TestPushes.metric(1, "instance", "own", "zz", "own")));

        MetricCursor metric = push.families().get(0).cursor();
        metric.nextMetric();
        assertThat(Label.format(metric.labels()))
                .isEqualTo("{b=\"grouping\",instance=\"own\",job=\"j\",z=\"grouping\",zz=\"own\"}");
        metric.nextMetric();
        assertThat(Label.format(metric.labels()))
                .isEqualTo("{a=\"own\",b=\"grouping\",instance=\"\",job=\"j\",y=\"own\",z=\"grouping\"}");
    }

    /** Each of the listed errors may repeat a metric name of several megabytes. */
    @Test
    void refusalMessageDoesNotRetainLongErrors() {
        RefusalMessageBuilder errors = new RefusalMessageBuilder();
        List<WeakReference<String>> added = new ArrayList<>();
        errors.add(() -> {
            String error = "x".repeat(1 << 20);
            added.add(new WeakReference<>(error));
            return Reason.ofPublic(error);
        });

        await().until(() -> {
            System.gc();
            return added.get(0).refersTo(null);
        });
        assertThat(errors.build().text()).isEqualTo("x".repeat(3999) + "…");
    }

    private static String rejectionReason(Command command) {
        assertThat(command).isInstanceOf(Command.RecordFailure.class);
        return ((Command.RecordFailure) command).reason().text();
    }
}

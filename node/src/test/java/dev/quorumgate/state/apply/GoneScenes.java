package dev.quorumgate.state.apply;

import static dev.quorumgate.state.apply.Stage.end;
import static dev.quorumgate.state.apply.Stage.start;
import static dev.quorumgate.state.apply.TestPushes.key;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Scenarios in which host names determine whether the run history of an expired or deleted group (its tombstone) is
 * kept. {@code RecordFormats} records their logs as compatibility fixtures; they are not regular tests.
 */
class GoneScenes {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String CONTAINER = "0123456789ab";

    private final Stage stage = new Stage();

    @BeforeEach
    void letGroupsExpire() {
        stage.rule(Stage.EXPIRES);
    }

    @AroundTheLimit
    void aContainerComesAnHourLater(int off) {
        follow(host(CONTAINER), HOUR.plusNanos(off), host("next"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0123456789a",
                "0123456789AB",
                "x-cdef01234567-y",
                "web-x7k2p",
                "web-x7k2",
                "web-x7k2pq",
                "web-xak2p",
                "web-x7k3p",
                "webx7k2p",
                "db-1"
            })
    void aNameMayBeGenerated(String name) {
        follow(host(name), HOUR, host("next"));
    }

    @AroundTheLimit
    void aNameIsLong(int off) {
        follow(host("a".repeat(253 + off)), HOUR, host("next"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "host",
                "hostname",
                "host_name",
                "pod",
                "pod_name",
                "k8s_pod_name",
                "container_id",
                "run",
                "run_id",
                "build",
                "build_id",
                "pid",
                "node",
                "table"
            })
    void aLabelMayNameAHost(String label) {
        follow(key("etl", label, CONTAINER), HOUR, key("etl", label, "next"));
    }

    @ParameterizedTest
    @CsvSource({
        "a-29000000-aeiou, a-29000001-b4n8q",
        "a-29000000-aeiou, b-29000001-b4n8q",
        "a-19000000-aeiou, a-29000001-b4n8q",
        "a-2900000-aeiou, a-29000001-b4n8q",
        "a-290000000-aeiou, a-29000001-b4n8q",
        "a-29000000-aeio, a-29000001-b4n8q",
        "a-29000000-aeiouy, a-29000001-b4n8q",
        "a-29000000-12-aeiou, a-29000001-12-b4n8q",
        "a-29000000-12-aeiou, a-29000001-13-b4n8q"
    })
    void podsMayBelongToOneCronJob(String bad, String good) {
        follow(host(bad), Duration.ofMinutes(1), host(good));
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "node_name", "zone"})
    void aPodLandsElsewhere(String label) {
        follow(
                key("etl", "name", "a-29000000-x7k2p", label, "1"),
                HOUR,
                key("etl", "name", "a-29000060-b4n8q", label, "2"));
    }

    @ParameterizedTest
    @CsvSource({"instance, 0", "instance, 5", "db, 5"})
    void allContainersButOneDie(String label, int good) {
        stage.times(14, i -> i == good ? end(key("etl", label, "a"), "", 0) : start(host("c" + (10 + i)), ""));
        stage.expire();
        stage.run(end(host("c23"), "", 0), new Command.Delete(key("etl")));
    }

    @AroundTheLimit
    void aKeyIsLong(int off) {
        stage.run(end(host("x".repeat(1000 + off - host("").encoded().length)), "", 1));
        stage.expire();
    }

    @Test
    void aProcessWithTooLittleExpiresAndReturns() {
        stage.rule("failed_when: 'rows_total < 5', " + Stage.EXPIRES);
        stage.export("etl", 0);
        stage.expire();
        stage.export("etl", 1);
    }

    @Test
    void aPodFailsAfterAGoodOne() {
        GroupingKey good = host("a-29000000-x7k2p");
        stage.run(end(good, "", 0), end(host("a-29000060-b4n8q"), "", 1));
        stage.times(10, i -> end(key("etl", "other", "o" + i), "", 0));
        stage.expire();
    }

    @Test
    void aUserForgetsOnlyTheGroupsThatItMayDelete() {
        stage.run(end(host("a"), "", 1), end(host("b"), "", 1));
        stage.expire();
        stage.run(
                TestRules.set("access: [{user: a, match: '{instance!=\"b\"}', may: delete}]"),
                new Command.Request(new Command.Delete(key("etl")), List.of("a"), Optional.empty()));
    }

    @Test
    void theTableIsFull() {
        stage.times(900, i -> end(key("job" + i, "path", "x".repeat(950)), "", i % 2));
        stage.expire();
    }

    /**
     * Fails a run in one group, succeeds in another, and then evicts the successful group's tombstone with ten other
     * groups. The failed group's tombstone is also evicted if the success cleared its failure.
     */
    private void follow(GroupingKey bad, Duration pause, GroupingKey good) {
        stage.run(end(bad, "", 1));
        stage.expire();
        stage.after(pause, end(good, "", 0));
        stage.times(10, i -> end(key("etl", "other", "o" + i), "", 0));
        stage.expire();
    }

    private static GroupingKey host(String name) {
        return key("etl", "instance", name);
    }
}

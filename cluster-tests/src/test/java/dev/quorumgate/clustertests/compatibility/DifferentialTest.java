package dev.quorumgate.clustertests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.differential.Differential;
import dev.quorumgate.differential.KnownDifference;
import dev.quorumgate.differential.KnownDifferences;
import dev.quorumgate.differential.Mode;
import dev.quorumgate.differential.Report;
import dev.quorumgate.differential.Sequences;
import dev.quorumgate.differential.wire.PushedMessages;
import dev.quorumgate.differential.wire.Request;
import dev.quorumgate.proto.client.Counter;
import dev.quorumgate.proto.client.LabelPair;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: clients cannot distinguish Quorumgate from Pushgateway 1.11 except for the documented differences, and each
 * documented difference still exists.
 *
 * <p>Method: send the same request sequence to a real Pushgateway and to a node. Each response and the following scrape
 * must be equal, except for timestamps, group order and additional explanations. The random sequences use a fixed seed;
 * {@code scripts/differential} tries other seeds.
 */
class DifferentialTest {
    private static final long SEED = 1;
    private static final int SEQUENCES = 40;

    private static final Sequences SEQUENCES_BY_HAND = new Sequences(KnownDifferences.TABLE);

    @AfterAll
    static void end() {
        SEQUENCES_BY_HAND.close();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("sequences")
    void isTheSame(String name, List<Request> requests) throws Exception {
        Sequences.Verdict verdict = SEQUENCES_BY_HAND.run(Mode.DEFAULT, requests);

        assertThat(verdict.found()).isEmpty();
        assertThat(verdict.known()).isEmpty();
    }

    @ParameterizedTest(name = "{0} with {1}")
    @CsvSource({"etl.rows_total,table", "rows,db.table", "1 x,a-b", "caf\u00e9,caf\u00e9"})
    void protobufNamesNeedNoFlag(String name, String label) throws Exception {
        List<Request> requests = new ArrayList<>();
        requests.add(PushedMessages.request(MetricFamily.newBuilder()
                .setName(name)
                .setType(MetricType.COUNTER)
                .addMetric(Metric.newBuilder()
                        .addLabel(LabelPair.newBuilder().setName(label).setValue("1"))
                        .setCounter(Counter.newBuilder().setValue(1)))
                .build()));
        for (String escaping : List.of("underscores", "dots", "values", "allow-utf-8")) {
            requests.add(Request.of("GET", "/metrics", "Accept: text/plain;version=0.0.4;escaping=" + escaping));
        }

        isTheSame(name, requests);
    }

    static Stream<Arguments> sequences() {
        return SequencesByHand.all();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("knownDifferences")
    void differsAsDocumented(KnownDifference difference) throws Exception {
        Sequences.Verdict verdict = SEQUENCES_BY_HAND.run(difference.mode(), difference.example());

        assertThat(verdict.found()).isEmpty();
        assertThat(verdict.known()).contains(difference);
    }

    static Stream<KnownDifference> knownDifferences() {
        return KnownDifferences.TABLE.stream();
    }

    @Test
    void randomSequencesAreTheSame() throws Exception {
        Report report = new Differential(KnownDifferences.TABLE).run(SEED, SEQUENCES);

        System.out.println(report);
        assertThat(report.findings()).isEmpty();
        assertThat(report.compared()).isGreaterThan(SEQUENCES);
    }

    @Test
    void theManualListsEachKnownDifference() throws Exception {
        List<String> rows = rowsOfTheManual();

        assertThat(KnownDifferences.TABLE)
                .allSatisfy(each -> assertThat(rows).as(each.name()).anyMatch(row -> row.startsWith(each.row())));
    }

    /** Returns the first cell of each table row in {@code docs/differences.md}. */
    private static List<String> rowsOfTheManual() throws IOException {
        String page = Files.readString(Build.root().resolve("docs/differences.md"));
        return page.lines()
                .filter(line -> line.startsWith("| "))
                .map(line -> line.split(" \\| ", -1)[0].substring(2))
                .toList();
    }
}

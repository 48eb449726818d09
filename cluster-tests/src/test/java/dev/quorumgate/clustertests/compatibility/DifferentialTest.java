package dev.quorumgate.clustertests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.differential.Differential;
import dev.quorumgate.differential.DifferentialReport;
import dev.quorumgate.differential.GatewayMode;
import dev.quorumgate.differential.KnownDifference;
import dev.quorumgate.differential.KnownDifferences;
import dev.quorumgate.differential.SequenceRunner;
import dev.quorumgate.differential.wire.ProtobufFamilies;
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

    private static final SequenceRunner RUNNER = new SequenceRunner(KnownDifferences.TABLE);

    @AfterAll
    static void closeRunner() {
        RUNNER.close();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("sequences")
    void fixedSequenceMatchesPushgateway(String name, List<Request> requests) throws Exception {
        SequenceRunner.SequenceResult result = RUNNER.run(GatewayMode.DEFAULT, requests);

        assertThat(result.describeFindings()).isEmpty();
        assertThat(result.knownDifferences()).isEmpty();
    }

    @ParameterizedTest(name = "{0} with {1}")
    @CsvSource({"etl.rows_total,table", "rows,db.table", "1 x,a-b", "caf\u00e9,caf\u00e9"})
    void utf8NamesInProtobufMatchPushgatewayWithoutFlag(String name, String label) throws Exception {
        List<Request> requests = new ArrayList<>();
        requests.add(ProtobufFamilies.pushRequest(MetricFamily.newBuilder()
                .setName(name)
                .setType(MetricType.COUNTER)
                .addMetric(Metric.newBuilder()
                        .addLabel(LabelPair.newBuilder().setName(label).setValue("1"))
                        .setCounter(Counter.newBuilder().setValue(1)))
                .build()));
        for (String escaping : List.of("underscores", "dots", "values", "allow-utf-8")) {
            requests.add(Request.of("GET", "/metrics", "Accept: text/plain;version=0.0.4;escaping=" + escaping));
        }

        fixedSequenceMatchesPushgateway(name, requests);
    }

    static Stream<Arguments> sequences() {
        return FixedRequestSequences.all();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("knownDifferences")
    void differsFromPushgatewayAsDocumented(KnownDifference difference) throws Exception {
        SequenceRunner.SequenceResult result = RUNNER.run(difference.mode(), difference.example());

        assertThat(result.describeFindings()).isEmpty();
        assertThat(result.knownDifferences()).contains(difference);
    }

    static Stream<KnownDifference> knownDifferences() {
        return KnownDifferences.TABLE.stream();
    }

    @Test
    void randomSequencesMatchPushgateway() throws Exception {
        DifferentialReport report = new Differential(KnownDifferences.TABLE).run(SEED, SEQUENCES);

        System.out.println(report);
        assertThat(report.findings()).isEmpty();
        assertThat(report.requestCount()).isGreaterThan(SEQUENCES);
    }

    @Test
    void manualListsEveryKnownDifference() throws Exception {
        List<String> rows = readDocumentedDifferences();

        assertThat(KnownDifferences.TABLE)
                .allSatisfy(each -> assertThat(rows).as(each.name()).anyMatch(row -> row.startsWith(each.row())));
    }

    /** Returns the first cell of each table row in {@code docs/reference/differences.md}. */
    private static List<String> readDocumentedDifferences() throws IOException {
        String page = Files.readString(Build.root().resolve("docs/reference/differences.md"));
        return page.lines()
                .filter(line -> line.startsWith("| "))
                .map(line -> line.split(" \\| ", -1)[0].substring(2))
                .toList();
    }
}

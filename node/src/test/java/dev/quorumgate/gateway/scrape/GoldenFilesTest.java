package dev.quorumgate.gateway.scrape;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.state.apply.TestPushes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: the scrape output for each metric type, format and escaping scheme does not change.
 *
 * <p>Method: the test pushes {@code golden/pushed.textproto}, and compares the scrapes with the other files in that
 * directory. After an intended change, regenerate the files with {@code -Dgolden.write=true} and review the diff.
 */
class GoldenFilesTest {
    private static final Path DIRECTORY = Path.of("src/test/resources/dev/quorumgate/gateway/scrape/golden");
    private static TestGateway gateway = new TestGateway();

    @BeforeAll
    static void push() throws IOException {
        gateway = new TestGateway()
                .push(
                        TestPushes.key("golden"),
                        TestGateway.DELIMITED,
                        RoundTripTest.encodeFamilies(readPushedFamilies()));
    }

    static Stream<Arguments> goldenFiles() {
        return Stream.of("allow-utf-8", "underscores", "dots", "values")
                .flatMap(escaping -> Stream.of(
                        Arguments.of(escaping + ".txt", TestGateway.TEXT + ";escaping=" + escaping),
                        Arguments.of(escaping + ".openmetrics", TestGateway.OPENMETRICS + ";escaping=" + escaping),
                        Arguments.of(
                                escaping + ".textproto",
                                TestGateway.DELIMITED.replace("delimited", "text") + ";escaping=" + escaping)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("goldenFiles")
    void scrapeMatchesGoldenFile(String file, String accept) throws IOException {
        String scraped = gateway.scrapeText(accept);

        if (Boolean.getBoolean("golden.write")) {
            Files.writeString(DIRECTORY.resolve(file), scraped);
        }
        assertThat(scraped).isEqualTo(Files.readString(DIRECTORY.resolve(file)));
    }

    @Test
    void exposesProtobufWithoutLoss() throws IOException {
        List<MetricFamily> scraped =
                RoundTripTest.parseFamilies(gateway.scrape(TestGateway.DELIMITED + ";escaping=allow-utf-8"));

        assertThat(scraped.stream().filter(family -> !family.getName().startsWith("push_")))
                .containsExactlyElementsOf(readPushedFamilies().stream()
                        .map(family -> RoundTripTest.withGroupingLabels(family, "golden"))
                        .map(family -> family.getName().endsWith("_" + family.getUnit())
                                ? family
                                : family.toBuilder().clearUnit().build())
                        .toList());
    }

    private static List<MetricFamily> readPushedFamilies() throws IOException {
        return Stream.of(Files.readString(DIRECTORY.resolve("pushed.textproto")).split("---\n"))
                .map(GoldenFilesTest::parseFamily)
                .toList();
    }

    private static MetricFamily parseFamily(String text) {
        try {
            return TextFormat.parse(text, MetricFamily.class);
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(text, e);
        }
    }
}

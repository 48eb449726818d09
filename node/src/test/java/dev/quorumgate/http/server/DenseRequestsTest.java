package dev.quorumgate.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorumgate.common.ThreadCost;
import dev.quorumgate.http.Bytes;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.http.push.GroupingKeyPath;
import dev.quorumgate.http.scrape.AcceptEncoding;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.parse.PushBody;
import dev.quorumgate.metrics.write.ExpositionFormat;
import java.io.IOException;
import java.util.Collections;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Goal: a request line or headers of very many tiny parts take little more memory than their length. */
class DenseRequestsTest {
    private static final int BYTES = 1_000_000;

    static Stream<Arguments> parsers() {
        String list = "a,".repeat(BYTES / 2);
        String query = "a&".repeat(BYTES / 2);
        String type = Bytes.PROTOBUF + ";a=b".repeat(BYTES / 4);
        RequestPath path = new RequestPath("/metrics/job/a" + "/a".repeat(BYTES / 2));
        return Stream.of(
                parser("Accept", () -> ExpositionFormat.negotiate(list)),
                parser("Accept-Encoding", () -> AcceptEncoding.negotiate(list)),
                parser("Content-Type", () -> PushBody.of(new byte[0]).parse(type, NameRules.LEGACY, size -> {})),
                parser("query", () -> QueryString.parse(query)),
                parser("path", () -> GroupingKeyPath.parse(path, "/metrics", NameRules.LEGACY)));
    }

    private static Arguments parser(String name, ThrowingCallable parser) {
        return arguments(name, parser);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("parsers")
    void allocatesNoMoreThanHeaderBudgetCharges(String name, ThrowingCallable parser) throws Exception {
        assertThat(ThreadCost.of(() -> catchThrowable(parser)).allocatedBytes()).isLessThan(4L * BYTES);
    }

    @Test
    void rejectsPingWithTooManyParts() throws IOException {
        try (TestServer server = TestServer.builder().start()) {
            Reply query = server.post("/ping/job/a?" + "a&".repeat(10_000) + "a", "");
            Reply path = server.post("/ping/job/a" + "/b/c".repeat(2_000), "");

            assertThat(query.status()).isEqualTo(400);
            assertThat(query.text()).contains("the query has more than 10000 parameters");
            assertThat(path.status()).isEqualTo(400);
            assertThat(path.text()).contains("too many grouping labels");
            assertThat(server.post("/ping/job/a" + "/b/c".repeat(1_000) + "?" + "a&".repeat(9_999) + "a", "")
                            .status())
                    .isEqualTo(200);
        }
    }

    @Test
    void chargesManyShortHeadersLikeLongOne() throws IOException {
        try (TestServer server = TestServer.builder().start()) {
            String[] headers = Collections.nCopies(1_000, "a: b").toArray(String[]::new);
            assertThat(server.get("/-/healthy", headers).status()).isEqualTo(200);
            server.exhaustHeaderMemory();

            assertThat(server.get("/-/healthy", headers).text()).contains("memory reserved for long headers");
            assertThat(server.get("/-/healthy", "a: " + "b".repeat(6_000)).status())
                    .isEqualTo(200);
        }
    }
}

package dev.quorumgate.http.push;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.write.ExpositionFormat;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Goal: every push path is either rejected with a short message, or yields a grouping key that can be encoded as a path
 * again. Every {@code Accept} header is parsed or ignored.
 *
 * <p>Method: fuzzing, as in {@code BodiesFuzzTest}.
 */
class PathsFuzzTest {
    private static final int MESSAGE_LENGTH_MAX = 1000;

    /** The largest code point in an escaped name: the escaping scheme allows at most five hexadecimal digits. */
    private static final int ESCAPED_MAX = 0xFFFFF;

    @FuzzTest(maxDuration = "5m")
    void path(FuzzedDataProvider data) {
        String raw = "/metrics/job" + data.consumeRemainingAsString();
        for (NameRules rules : NameRules.values()) {
            try {
                RequestPath path = RequestPath.decode(raw).collapseLeadingSlashes();
                if (path.decoded().startsWith("/metrics/job/") || path.decoded().startsWith("/metrics/job@base64/")) {
                    GroupingKey key = GroupingKeyPath.parse(path, "/metrics", rules);
                    assertKeyRoundTrips(key, rules);
                }
            } catch (RequestException e) {
                assertThat(e.status()).isEqualTo(400);
                assertThat(e.getMessage()).isNotEmpty().hasSizeLessThan(MESSAGE_LENGTH_MAX);
            }
        }
    }

    @FuzzTest(maxDuration = "5m")
    void accept(FuzzedDataProvider data) {
        assertThat(ExpositionFormat.negotiate(data.consumeRemainingAsString()).contentType())
                .isNotEmpty();
    }

    private static void assertKeyRoundTrips(GroupingKey key, NameRules rules) throws RequestException {
        if (key.labelNames().stream().flatMapToInt(String::codePoints).anyMatch(c -> c > ESCAPED_MAX)) {
            return;
        }
        StringBuilder path = new StringBuilder("/metrics");
        for (Label label : key.labels()) {
            if (label.name().equals(GroupingKey.JOB)) {
                path.insert("/metrics".length(), encodeLabel(label.name(), label.value()));
            } else {
                path.append(
                        encodeLabel(rules == NameRules.UTF8 ? escapeName(label.name()) : label.name(), label.value()));
            }
        }
        assertThat(GroupingKeyPath.parse(RequestPath.decode(path.toString()), "/metrics", rules))
                .as(path.toString())
                .isEqualTo(key);
    }

    private static String encodeLabel(String name, String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        return "/" + name + "@base64/" + Base64.getUrlEncoder().encodeToString(bytes) + "=";
    }

    /** Escapes every character of a label name with the Prometheus {@code values} escaping scheme. */
    private static String escapeName(String name) {
        StringBuilder escaped = new StringBuilder("U__");
        name.codePoints()
                .forEach(c -> escaped.append('_').append(Integer.toHexString(c)).append('_'));
        return escaped.toString();
    }
}

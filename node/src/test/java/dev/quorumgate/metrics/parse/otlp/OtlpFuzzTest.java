package dev.quorumgate.metrics.parse.otlp;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.quorumgate.gateway.push.ExportReplica;
import dev.quorumgate.gateway.push.ExportResult;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.gateway.scrape.GroupTextWriter;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.view.Group;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletionException;

/**
 * Goal: every OTLP export body is either rejected with a short message, or yields totals that a scrape can render.
 *
 * <p>Method: coverage-guided fuzzing with {@code JAZZER_FUZZ=1}. Otherwise, replays only the seeds in
 * {@code OtlpFuzzTestInputs}, which were recorded from the Node.js and Java SDKs.
 */
class OtlpFuzzTest {
    @FuzzTest(maxDuration = "5m")
    void json(byte[] body) throws IOException {
        assertRejectedOrScrapable(OtlpEncoding.JSON, body);
    }

    @FuzzTest(maxDuration = "5m")
    void protobuf(byte[] body) throws IOException {
        assertRejectedOrScrapable(OtlpEncoding.PROTOBUF, body);
    }

    private static void assertRejectedOrScrapable(OtlpEncoding encoding, byte[] body) throws IOException {
        ExportReplica node = new ExportReplica(1 << 20);
        try {
            for (int attempt = 0; attempt < 2; attempt++) {
                ExportResult result = node.export(encoding, body);
                assertThat(result.refusedPoints().count()).isBetween(0L, result.pointCount());
            }
        } catch (CompletionException e) {
            assertThat(e.getCause()).isInstanceOf(RequestException.class);
            assertThat(e.getMessage()).isNotEmpty().hasSizeLessThan(1000);
        }
        for (Group group : node.latestView().byKey().valuesFrom(GroupingKey.ofJob("\0"), any -> true)) {
            GroupTextWriter.write(group, OutputStream.nullOutputStream());
        }
    }
}

package dev.quorumgate.http.otlp;

import dev.quorumgate.common.text.ControlCharacters;
import dev.quorumgate.gateway.push.ExportResult;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.push.RawBody;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.parse.otlp.OtlpEncoding;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/**
 * Passes OTLP exports to the {@link PushService}, and converts the results to OTLP responses, for both HTTP and gRPC.
 * Thread-safe.
 */
public record OtlpReceiver(PushService service) {

    /** Stores an OTLP export. The future fails with {@link RequestException} if the whole export is rejected. */
    CompletableFuture<ExportResult> storeExport(Client client, OtlpEncoding encoding, RawBody body) {
        return service.ingestExport(client, encoding, body);
    }

    /**
     * Builds the OTLP response, which reports a partial success only if data points were rejected. OTLP also allows a
     * partial success for warnings, but the Go SDK treats it as an error, which would fail a job whose metrics were all
     * stored.
     */
    static ExportMetricsServiceResponse toResponse(ExportResult result) {
        ExportMetricsServiceResponse.Builder response = ExportMetricsServiceResponse.newBuilder();
        if (!result.refusedPoints().isEmpty()) {
            List<String> lines =
                    new ArrayList<>(List.of(result.refusedPoints().toReason().text()));
            result.warnings().forEach(warning -> lines.add("warning: " + warning.formatMessage()));
            response.getPartialSuccessBuilder()
                    .setRejectedDataPoints(result.refusedPoints().count())
                    .setErrorMessage(ControlCharacters.escape(String.join("\n", lines)));
        }
        return response.build();
    }

    /**
     * Returns the error message for {@code traces} or {@code logs}, which SDKs send to the same endpoint as metrics by
     * default.
     */
    static String unsupportedSignalMessage(String signal) {
        return "this gateway accepts only metrics; set OTEL_" + signal.toUpperCase(Locale.ROOT)
                + "_EXPORTER=none, or send " + signal + " elsewhere with OTEL_EXPORTER_OTLP_"
                + signal.toUpperCase(Locale.ROOT) + "_ENDPOINT";
    }
}

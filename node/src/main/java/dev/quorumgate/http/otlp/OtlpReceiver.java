package dev.quorumgate.http.otlp;

import dev.quorumgate.common.text.ControlCharacters;
import dev.quorumgate.gateway.push.ExportResult;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.push.RawBody;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.parse.otlp.OtlpEncoding;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceResponse;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/** Passes an export to the {@link PushService}, and turns its result into the response of OTLP, over HTTP and over gRPC. Thread-safe. */
public record OtlpReceiver(PushService service) {
    private static final String AMBIGUOUS =
            "warning: this process cannot be distinguished from others, so its sums may be wrong after a retry or a simultaneous"
                    + " start; give each process its own service.instance.id";

    /** The future fails with {@link RequestException} if the export is refused as a whole. */
    CompletableFuture<ExportMetricsServiceResponse> export(Client client, OtlpEncoding encoding, RawBody body) {
        return service.export(client, encoding, body).thenApply(OtlpReceiver::response);
    }

    private static ExportMetricsServiceResponse response(ExportResult result) {
        ExportMetricsServiceResponse.Builder response = ExportMetricsServiceResponse.newBuilder();
        if (!result.refused().isEmpty()) {
            response.getPartialSuccessBuilder()
                    .setRejectedDataPoints(result.refused().count())
                    .setErrorMessage(ControlCharacters.escape(result.refused().text()));
        } else if (result.isAmbiguous()) {
            response.getPartialSuccessBuilder().setErrorMessage(AMBIGUOUS);
        }
        return response.build();
    }

    /** Returns the answer to {@code traces} or {@code logs}, which SDKs send to the same endpoint by default. */
    static String onlyMetrics(String signal) {
        return "this gateway takes only metrics; set OTEL_" + signal.toUpperCase(Locale.ROOT)
                + "_EXPORTER=none, or send " + signal + " elsewhere with OTEL_EXPORTER_OTLP_"
                + signal.toUpperCase(Locale.ROOT) + "_ENDPOINT";
    }
}

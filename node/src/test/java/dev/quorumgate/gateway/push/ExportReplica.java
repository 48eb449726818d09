package dev.quorumgate.gateway.push;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.gateway.audit.Actor;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.gateway.request.RequestLine;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.parse.otlp.OtlpEncoding;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushPolicy;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.codec.OutcomeCodec;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * A test fixture that sends OTLP exports through a {@link PushService} to a {@link TestReplica}. Commands and outcomes
 * are encoded and decoded, as in a cluster.
 */
public final class ExportReplica implements StateReader {
    public final TestReplica replica = new TestReplica();
    private final PushService service;

    public ExportReplica(long senderBytesMax) {
        lendToSenders(0);
        service = new PushService(
                new PushSettings(NameRules.LEGACY, PushPolicy.CHECKED, false, 8 << 20, senderBytesMax),
                this,
                new CommandAppender((command, waited, isWanted) -> CompletableFuture.completedFuture(apply(command))),
                new MemoryBudget(1L << 32, 1L << 33),
                Optional.empty());
    }

    private Outcome apply(Command command) {
        try {
            Command decoded = CommandCodec.decode(
                            1, ByteBuffer.wrap(CommandCodec.encode(List.of(CommandCodec.encode(command)))))
                    .commands()
                    .get(0);
            assertThat(decoded).isEqualTo(command);
            return OutcomeCodec.decode(OutcomeCodec.encode(replica.applyEntry(List.of(decoded))))
                    .get(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public ExportResult export(ExportMetricsServiceRequest request) {
        return export(OtlpEncoding.PROTOBUF, request.toByteArray());
    }

    /** Exports a request, and returns empty if the sender must retry because the cluster has no memory for it. */
    public Optional<ExportResult> tryExport(ExportMetricsServiceRequest request) {
        try {
            return Optional.of(export(request));
        } catch (CompletionException e) {
            assertThat(e.getCause()).isInstanceOfSatisfying(RequestException.class, refusal -> {
                assertThat(refusal.reason()).isEqualTo(RefusalReason.UNAVAILABLE);
                assertThat(refusal.message()).contains("more than its share of the memory for OTLP senders");
            });
            return Optional.empty();
        }
    }

    /** Lets live senders grow to the given size, as if the groups left that much heap free. */
    public void lendToSenders(long bytes) {
        replica.limitTables(new TableQuota(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, bytes));
    }

    public ExportResult export(OtlpEncoding encoding, byte[] body) {
        Client client = new Client(
                false,
                List.of(),
                false,
                Actor.of(List.of(), "host:1"),
                RequestLine.NONE,
                Optional.empty(),
                () -> Client.WaitTimes.NONE,
                () -> false,
                Runnable::run);
        return service.ingestExport(client, encoding, RawBody.of(ByteBuffer.wrap(body)))
                .join();
    }

    /** Returns the value of the metric's first series, or an empty message if the job has no such series. */
    public dev.quorumgate.proto.client.Metric total(String job, String name) {
        try {
            MetricCursor series = latestView()
                    .family(GroupingKey.ofJob(job), name)
                    .map(stored -> stored.family().cursor())
                    .orElseGet(MetricCursor::new);
            return dev.quorumgate.proto.client.Metric.parseFrom(series.nextMetric() ? series.value() : new byte[0]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public CompletableFuture<StateView> readLinearizable() {
        return CompletableFuture.completedFuture(latestView());
    }

    @Override
    public Optional<Duration> timeSinceConfirmedRead() {
        return Optional.empty();
    }

    @Override
    public StateView latestView() {
        return replica.view();
    }
}

package dev.quorumgate.metrics.parse.text;

import com.google.protobuf.Timestamp;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.metrics.model.ReasonParts;
import dev.quorumgate.proto.client.Counter;
import dev.quorumgate.proto.client.Exemplar;
import dev.quorumgate.proto.client.Metric;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Collects the samples of an OpenMetrics counter family. Each counter has a {@code _total} value, an optional exemplar
 * and an optional {@code _created} timestamp.
 */
public final class CounterSamples implements FamilySamples {
    private final String name;
    private final TextScanner scanner;
    private final MetricsByLabels<CounterBuilder> counters = new MetricsByLabels<>(CounterBuilder::new);

    public CounterSamples(String name, TextScanner scanner) {
        this.name = name;
        this.scanner = scanner;
    }

    @Override
    public String boundLabelName() {
        return "";
    }

    @Override
    public void add(SamplePart part, List<Label> labels, double bound, double value) throws MalformedPushException {
        CounterBuilder counter = counters.getOrCreate(labels);
        if (part == SamplePart.CREATED) {
            counter.created = UnixSeconds.toTimestamp(value);
        } else if (counter.hasTotal) {
            throw scanner.newError(
                    Reason.of("second sample for counter %s %s", GoQuote.quote(name), ReasonParts.labels(labels)));
        } else {
            counter.total = value;
            counter.hasTotal = true;
        }
    }

    @Override
    public void setTimestamp(String timestamp) {
        counters.lastAccessed().timestamp = Optional.of(timestamp);
    }

    @Override
    public void attachExemplar(Exemplar exemplar) {
        counters.lastAccessed().exemplar = exemplar;
    }

    @Override
    public List<PushedMetric> buildMetrics() throws MalformedPushException {
        List<PushedMetric> result = new ArrayList<>(counters.values().size());
        for (CounterBuilder counter : counters.values()) {
            if (!counter.hasTotal) {
                throw scanner.newError(Reason.of(
                        "counter %s %s has a \"_created\" sample and no \"_total\"",
                        GoQuote.quote(name), ReasonParts.labels(counter.labels)));
            }
            byte[] value = counter.toProto().toByteArray();
            result.add(new PushedMetric(counter.labels, value, counter.timestamp, true));
        }
        return Collections.unmodifiableList(result);
    }

    private static final class CounterBuilder {
        private final List<Label> labels;
        private double total;
        private boolean hasTotal;
        private Optional<String> timestamp = Optional.empty();
        private @Nullable Timestamp created;
        private @Nullable Exemplar exemplar;

        CounterBuilder(List<Label> labels) {
            this.labels = labels;
        }

        Metric toProto() {
            Counter.Builder counter = Counter.newBuilder().setValue(total);
            if (exemplar != null) {
                counter.setExemplar(exemplar);
            }
            if (created != null) {
                counter.setCreatedTimestamp(created);
            }
            return Metric.newBuilder().setCounter(counter).build();
        }
    }
}

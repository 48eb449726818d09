package dev.quorumgate.metrics.parse.protobuf;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.ParserMemory;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.metrics.model.ReasonParts;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses the protobuf {@code Metric} messages of one family. An instance is reused for all metrics of the family. */
public final class MetricMessageReader {
    private static final int LABEL = (1 << 3) | 2;
    private static final int GAUGE = (2 << 3) | 2;
    private static final int COUNTER = (3 << 3) | 2;
    private static final int SUMMARY = (4 << 3) | 2;
    private static final int UNTYPED = (5 << 3) | 2;
    private static final int TIMESTAMP = 6 << 3;
    private static final int HISTOGRAM = (7 << 3) | 2;
    private static final int COUNTER_EXEMPLAR = (2 << 3) | 2;
    private static final int COUNTER_CREATED_TIMESTAMP = (3 << 3) | 2;

    private static final byte[] EMPTY = {};

    private final byte[] body;
    private final WireReader reader;
    private final FamilyMetadata family;
    private final LabelPairReader labelReader;
    private final ParserMemory memory;

    private final List<Label> labels = new ArrayList<>();
    private final Set<MetricType> seenValueTypes = EnumSet.noneOf(MetricType.class);
    private final ByteArrayOutputStream valueBuffer = new ByteArrayOutputStream();
    private Optional<String> timestamp = Optional.empty();

    /** The first validation error in the metric's values. It is reported once all labels have been read. */
    private @Nullable String error;

    MetricMessageReader(byte[] body, WireReader reader, FamilyMetadata family, ParserMemory memory) {
        this.body = body;
        this.reader = reader;
        this.family = family;
        this.memory = memory;
        this.labelReader = new LabelPairReader(reader, family.name(), memory);
    }

    /** Reads the metric in the current field. */
    PushedMetric read() throws WireFormatException, MalformedPushException {
        labels.clear();
        seenValueTypes.clear();
        valueBuffer.reset();
        timestamp = Optional.empty();
        error = null;
        int outerEnd = reader.enterDelimited();
        int copiedUpTo = reader.position();
        for (int fieldStart = copiedUpTo, tag = reader.nextTag();
                tag != 0;
                fieldStart = reader.position(), tag = reader.nextTag()) {
            readField(tag);
            if (tag == LABEL || tag == TIMESTAMP) { // neither is part of the stored value
                valueBuffer.write(body, copiedUpTo, fieldStart - copiedUpTo);
                copiedUpTo = reader.position();
            }
        }
        byte[] bytes = copyValueBytes(copiedUpTo, reader.position());
        reader.leaveDelimited(outerEnd);
        if (error != null) {
            throw new MalformedPushException(Reason.of(
                    "metric %s %s: %s",
                    GoQuote.quote(family.name()),
                    ReasonParts.labels(labels),
                    Reason.ofInput(error, "its counts or buckets are invalid")));
        }
        return new PushedMetric(labels, bytes, timestamp, matchesFamilyType());
    }

    private void readLabel() throws WireFormatException, MalformedPushException {
        Label label = labelReader.read();
        if (label.name().isEmpty()) {
            throw new MalformedPushException(Reason.of(
                    "invalid label name %s of metric %s", GoQuote.quote(label.name()), GoQuote.quote(family.name())));
        }
        labels.add(label);
    }

    private void readField(int tag) throws WireFormatException, MalformedPushException {
        switch (tag) {
            case LABEL -> readLabel();
            case GAUGE -> {
                recordValueType(MetricType.GAUGE);
                reader.skipMessage(StoredMessage.VALUE);
            }
            case COUNTER -> {
                recordValueType(MetricType.COUNTER);
                readCounter();
            }
            case SUMMARY -> {
                recordValueType(MetricType.SUMMARY);
                recordFirstError(new SummaryMessageValidator(reader, memory).validate());
            }
            case UNTYPED -> {
                recordValueType(MetricType.UNTYPED);
                reader.skipMessage(StoredMessage.VALUE);
            }
            case HISTOGRAM -> {
                recordValueType(MetricType.HISTOGRAM);
                recordFirstError(new HistogramMessageValidator(reader, labelReader, memory).validate());
            }
            case TIMESTAMP -> timestamp = Optional.of(Long.toString(reader.readVarint()));
            default -> reader.skipField(tag, StoredMessage.METRIC);
        }
    }

    private void readCounter() throws WireFormatException, MalformedPushException {
        int outerEnd = reader.enterDelimited();
        for (int tag = reader.nextTag(); tag != 0; tag = reader.nextTag()) {
            switch (tag) {
                case COUNTER_EXEMPLAR -> labelReader.checkExemplar();
                case COUNTER_CREATED_TIMESTAMP -> reader.skipMessage(StoredMessage.TIMESTAMP);
                default -> reader.skipField(tag, StoredMessage.COUNTER);
            }
        }
        reader.leaveDelimited(outerEnd);
    }

    /**
     * Records a value field, and flags a duplicate as an error. Protobuf would merge duplicates, but no client sends
     * them, and scrapers may not expect them.
     */
    private void recordValueType(MetricType type) {
        if (!seenValueTypes.add(type)) {
            recordFirstError("field " + type.lowerCaseName() + " occurs twice");
        }
    }

    private void recordFirstError(@Nullable String message) {
        if (error == null) {
            error = message;
        }
    }

    /**
     * Returns the metric's encoded fields without its labels and timestamp: the bytes buffered so far, followed by the
     * body range from {@code from} to {@code to}.
     */
    private byte[] copyValueBytes(int from, int to) {
        if (valueBuffer.size() == 0) {
            return from == to ? EMPTY : Arrays.copyOfRange(body, from, to);
        }
        valueBuffer.write(body, from, to - from);
        return valueBuffer.toByteArray();
    }

    private boolean matchesFamilyType() {
        MetricType type = family.type() == MetricType.GAUGE_HISTOGRAM ? MetricType.HISTOGRAM : family.type();
        return seenValueTypes.contains(type);
    }
}

package dev.quorumgate.metrics.model;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the encoded metrics of a {@link MetricFamily} without decoding them: call {@link #nextMetric}, then
 * {@link #nextLabel} for each label. Positions are offsets into {@link #bytes}. Not thread-safe.
 */
public final class MetricCursor {
    private static final int LABEL = (1 << 3) | 2;

    private byte[] bytes;
    private @Nullable Iterator<byte[]> remainingChunks;
    private int position;
    private int metricStart;
    private int labelsStart;
    private int valueStart;
    private int metricEnd;
    private int labelPosition;
    private int nameStart;
    private int nameEnd;
    private int labelValueStart;
    private int labelValueEnd;

    public MetricCursor(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Creates an empty cursor, to be positioned later with {@link #reset}. */
    public MetricCursor() {
        this(new byte[0]);
    }

    /**
     * Repositions this cursor before the first metric of a family. Cursors are reused, because one cursor per family
     * would account for half of a scrape's garbage.
     */
    public MetricCursor reset(MetricFamily family) {
        return family.resetCursor(this);
    }

    MetricCursor reset(byte[] metrics, @Nullable Iterator<byte[]> chunks) {
        bytes = metrics;
        remainingChunks = chunks;
        metricEnd = 0;
        return this;
    }

    /** Moves to the current metric of another cursor, before its first label. */
    public void moveTo(MetricCursor other) {
        reset(other.bytes, null).moveTo(other.metricStart);
    }

    /** Moves to the metric that starts at the given offset, before its first label. */
    public void moveTo(int start) {
        metricEnd = start;
        nextMetric();
    }

    /**
     * Returns whether two encoded metric lists have pairwise equal labels. Both must have the same number of metrics.
     * Runs for every push, so it allocates no cursors.
     */
    public static boolean haveSameLabels(byte[] a, byte[] b) {
        int offsetA = 0;
        int offsetB = 0;
        while (offsetA < a.length) {
            int labelsStartA = skipVarint(a, offsetA + 1);
            int labelsStartB = skipVarint(b, offsetB + 1);
            offsetA = labelsStartA + varintAt(a, offsetA + 1);
            offsetB = labelsStartB + varintAt(b, offsetB + 1);
            if (!Arrays.equals(
                    a,
                    labelsStartA,
                    skipLabels(a, labelsStartA, offsetA),
                    b,
                    labelsStartB,
                    skipLabels(b, labelsStartB, offsetB))) {
                return false;
            }
        }
        return true;
    }

    /** Moves to the next metric, before its first label. Returns false if there is none. */
    public boolean nextMetric() {
        while (metricEnd == bytes.length) {
            if (remainingChunks == null || !remainingChunks.hasNext()) {
                return false;
            }
            bytes = remainingChunks.next();
            metricEnd = 0;
        }
        metricStart = metricEnd;
        position = metricStart + 1;
        int size = readVarint();
        labelsStart = position;
        if (size < 0 || size > bytes.length - position) {
            throw new IllegalArgumentException(
                    "a metric of " + size + " bytes at " + metricStart + " of " + bytes.length);
        }
        metricEnd = position + size;
        valueStart = skipLabels(bytes, labelsStart, metricEnd);
        labelPosition = labelsStart;
        return true;
    }

    /** Moves to the next label of the metric. Returns false if there is none. */
    public boolean nextLabel() {
        if (labelPosition == valueStart) {
            return false;
        }
        position = labelPosition + 1;
        readVarint(); // size of the pair
        position++; // tag of the name
        int nameSize = readVarint();
        nameStart = position;
        nameEnd = nameStart + nameSize;
        position = nameEnd + 1; // tag of the value
        int valueSize = readVarint();
        labelValueStart = position;
        labelValueEnd = labelValueStart + valueSize;
        labelPosition = labelValueEnd;
        return true;
    }

    /** Returns the array to which all offsets refer. The next metric may be in a different array. */
    public byte[] bytes() {
        return bytes;
    }

    /** Returns the start offset of the current metric, including its tag and length. */
    public int metricStart() {
        return metricStart;
    }

    /** Returns the offset just after the current metric. */
    public int metricEnd() {
        return metricEnd;
    }

    /** Returns the start offset of the current metric's labels, which end at {@link #valueStart}. */
    public int labelsStart() {
        return labelsStart;
    }

    /** Returns the start offset of the current metric's value fields, which end at {@link #metricEnd}. */
    public int valueStart() {
        return valueStart;
    }

    /** Returns a copy of the current metric's encoded value fields. */
    public byte[] value() {
        return Arrays.copyOfRange(bytes, valueStart, metricEnd);
    }

    public int labelNameStart() {
        return nameStart;
    }

    public int labelNameEnd() {
        return nameEnd;
    }

    public int labelValueStart() {
        return labelValueStart;
    }

    public int labelValueEnd() {
        return labelValueEnd;
    }

    /** Returns all decoded labels of the metric. This does not affect {@link #nextLabel}. */
    public List<Label> labels() {
        int savedPosition = labelPosition;
        labelPosition = labelsStart;
        List<Label> labels = new ArrayList<>();
        while (nextLabel()) {
            labels.add(new Label(
                    new String(bytes, nameStart, nameEnd - nameStart, StandardCharsets.UTF_8),
                    new String(bytes, labelValueStart, labelValueEnd - labelValueStart, StandardCharsets.UTF_8)));
        }
        labelPosition = savedPosition;
        return labels;
    }

    /** Returns whether the current metrics of both cursors have the same labels. */
    public boolean hasSameLabels(MetricCursor other) {
        return Arrays.equals(bytes, labelsStart, valueStart, other.bytes, other.labelsStart, other.valueStart);
    }

    /**
     * Compares the current metrics of both cursors in {@link PushedMetric#EXPOSITION_ORDER}. Changes the label position
     * of both cursors.
     */
    public int compareLabels(MetricCursor other) {
        labelPosition = labelsStart;
        other.labelPosition = other.labelsStart;
        int byValue = 0;
        int byName = 0;
        while (nextLabel()) {
            if (!other.nextLabel()) {
                return 1;
            }
            if (byValue == 0) {
                byValue = Arrays.compareUnsigned(
                        bytes, labelValueStart, labelValueEnd, other.bytes, other.labelValueStart, other.labelValueEnd);
            }
            if (byName == 0) {
                byName = Arrays.compareUnsigned(bytes, nameStart, nameEnd, other.bytes, other.nameStart, other.nameEnd);
            }
        }
        if (other.nextLabel()) {
            return -1;
        }
        return byValue != 0 ? byValue : byName;
    }

    private int readVarint() {
        int value = varintAt(bytes, position);
        position = skipVarint(bytes, position);
        return value;
    }

    private static int skipLabels(byte[] bytes, int labelsStart, int metricEnd) {
        int offset = labelsStart;
        while (offset < metricEnd && bytes[offset] == LABEL) {
            offset = skipVarint(bytes, offset + 1) + varintAt(bytes, offset + 1);
        }
        return offset;
    }

    private static int varintAt(byte[] bytes, int start) {
        int value = 0;
        for (int offset = start, shift = 0; ; offset++, shift += 7) {
            value |= (bytes[offset] & 0x7F) << shift;
            if (bytes[offset] >= 0) {
                return value;
            }
        }
    }

    private static int skipVarint(byte[] bytes, int start) {
        int offset = start;
        while (bytes[offset] < 0) {
            offset++;
        }
        return offset + 1;
    }
}

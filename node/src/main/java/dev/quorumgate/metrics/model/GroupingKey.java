package dev.quorumgate.metrics.model;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The labels in the path of a push: {@code job} and any number of others. Two keys are equal if their labels are,
 * whatever their order and spelling in the path. Keys are sorted by job first, then by the other labels in the order of
 * their names.
 */
public final class GroupingKey implements Comparable<GroupingKey> {
    /** The label that every grouping key has. */
    public static final String JOB = "job";

    /** Maximum number of labels. Keys are copied, compared and added to each metric, and real keys have few labels. */
    public static final int LABELS_MAX = 1000;

    /**
     * The empty label added to every series without an instance, so that Prometheus does not fill in the gateway's
     * address.
     */
    public static final Label NO_INSTANCE = new Label("instance", "");

    private static final byte ESCAPE = 0;
    private static final byte END = 1;
    private static final byte ESCAPED_NUL = (byte) 0xFF;

    private final String job;
    private final List<Label> labels;
    private final byte[] encoded;
    private final long hash;

    private GroupingKey(String job, List<Label> labels, byte[] encoded) {
        this.job = job;
        this.labels = labels;
        this.encoded = encoded;
        this.hash = Hash64.of(encoded);
    }

    /**
     * Returns the key with these labels, in any order.
     *
     * @throws IllegalArgumentException if a name occurs twice, or {@code job} is missing or empty
     */
    public static GroupingKey of(Collection<Label> labels) {
        List<Label> sorted = new ArrayList<>(labels);
        sorted.sort(Label.BY_NAME);
        String job = null;
        for (int i = 0; i < sorted.size(); i++) {
            String name = sorted.get(i).name();
            if (i > 0 && name.equals(sorted.get(i - 1).name())) {
                throw new IllegalArgumentException("grouping label '" + name + "' occurs twice");
            }
            if (name.equals(JOB)) {
                job = sorted.get(i).value();
            }
        }
        if (job == null || job.isEmpty()) {
            throw new IllegalArgumentException("a grouping key needs a job: " + Label.format(sorted));
        }
        return new GroupingKey(job, List.copyOf(sorted), encode(job, sorted));
    }

    /** Returns the key for a map from label names to values; see {@link #of(Collection)}. */
    public static GroupingKey of(Map<String, String> labels) {
        List<Label> pairs = new ArrayList<>(labels.size());
        new TreeMap<>(labels).forEach((name, value) -> pairs.add(new Label(name, value)));
        return of(pairs);
    }

    /** Returns the key with only the {@code job} label, which sorts first among that job's keys. */
    public static GroupingKey ofJob(String job) {
        return of(List.of(new Label(JOB, job)));
    }

    /** Decodes a key from the bytes returned by {@link #encoded}. */
    public static GroupingKey decode(byte[] encoded) {
        List<String> parts = new ArrayList<>();
        ByteArrayOutputStream part = new ByteArrayOutputStream();
        for (int i = 0; i < encoded.length; i++) {
            if (encoded[i] != ESCAPE) {
                part.write(encoded[i]);
            } else if (++i < encoded.length && encoded[i] == ESCAPED_NUL) {
                part.write(0);
            } else {
                parts.add(part.toString(StandardCharsets.UTF_8));
                part.reset();
            }
        }
        if (parts.size() % 2 == 0) {
            throw new IllegalArgumentException("not an encoded grouping key: " + Arrays.toString(encoded));
        }
        List<Label> labels = new ArrayList<>();
        labels.add(new Label(JOB, parts.get(0)));
        for (int i = 1; i < parts.size(); i += 2) {
            labels.add(new Label(parts.get(i), parts.get(i + 1)));
        }
        return of(labels);
    }

    /** Returns all labels including {@code job}, sorted by name. */
    public List<Label> labels() {
        return labels;
    }

    public String job() {
        return job;
    }

    /** Returns the sorted label names, including {@code job}. */
    public List<String> labelNames() {
        return labels.stream().map(Label::name).toList();
    }

    public boolean hasSameLabelNames(GroupingKey other) {
        boolean isSame = labels.size() == other.labels.size();
        for (int i = 0; isSame && i < labels.size(); i++) {
            isSame = labels.get(i).name().equals(other.labels.get(i).name());
        }
        return isSame;
    }

    /**
     * Returns the keys to try, in order, when looking up a group, because an empty value may stand for an absent label.
     * The order is this key, then this key without {@code instance=""} (which is added to series without an instance),
     * then this key without any empty label.
     */
    public List<GroupingKey> lookupCandidates() {
        List<Label> nonEmptyLabels =
                labels.stream().filter(label -> !label.value().isEmpty()).toList();
        return Stream.of(labels, withoutLabel(NO_INSTANCE).labels, nonEmptyLabels)
                .distinct()
                .map(GroupingKey::of)
                .toList();
    }

    /** Returns this key without the given label, which must not be {@code job}. */
    public GroupingKey withoutLabel(Label label) {
        return labels.contains(label)
                ? of(labels.stream().filter(each -> !each.equals(label)).toList())
                : this;
    }

    public SortedMap<String, String> asMap() {
        SortedMap<String, String> map = new TreeMap<>();
        labels.forEach(label -> map.put(label.name(), label.value()));
        return map;
    }

    public boolean hasLabel(String name) {
        return Collections.binarySearch(labels, new Label(name, ""), Label.BY_NAME) >= 0;
    }

    /**
     * Returns the binary encoding, whose unsigned byte order matches the key order: the job, then the name and value of
     * each other label. Each string is UTF-8, with 00 escaped as 00 FF, and is terminated by 00 01. The caller must not
     * modify the array.
     */
    public byte[] encoded() {
        return encoded;
    }

    /** Returns the {@link Hash64} of the encoded key. */
    public long hash64() {
        return hash;
    }

    @Override
    public int compareTo(GroupingKey other) {
        return Arrays.compareUnsigned(encoded, other.encoded);
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof GroupingKey key && hash == key.hash && Arrays.equals(encoded, key.encoded));
    }

    @Override
    public int hashCode() {
        return Long.hashCode(hash);
    }

    /** Returns a human-readable form, such as {@code {job="a",zone="eu"}}. */
    @Override
    public String toString() {
        return Label.format(labels);
    }

    private static byte[] encode(String job, List<Label> sorted) {
        int characters = 0;
        for (Label label : sorted) {
            characters += label.name().length() + label.value().length();
        }
        // At most three bytes per character, plus a two-byte terminator per string.
        byte[] out = new byte[3 * characters + 4 * sorted.size()];
        int length = writeString(job, out, 0);
        for (Label label : sorted) {
            if (!label.name().equals(JOB)) {
                length = writeString(label.value(), out, writeString(label.name(), out, length));
            }
        }
        return Arrays.copyOf(out, length);
    }

    /** Writes an escaped, terminated string, and returns the offset after it. */
    private static int writeString(String value, byte[] out, int from) {
        int offset = from;
        for (byte b : value.getBytes(StandardCharsets.UTF_8)) {
            out[offset++] = b;
            if (b == 0) {
                out[offset++] = ESCAPED_NUL;
            }
        }
        out[offset++] = ESCAPE;
        out[offset++] = END;
        return offset;
    }
}

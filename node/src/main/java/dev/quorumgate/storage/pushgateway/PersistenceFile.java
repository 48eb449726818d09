package dev.quorumgate.storage.pushgateway;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.common.text.ByteCount;
import dev.quorumgate.common.text.FileFailure;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.parse.protobuf.DecodedSize;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.state.command.PushTimeGauges;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads the file that a Pushgateway writes with {@code --persistence.file}, one group at a time. Not thread-safe.
 *
 * <p>The file contains one value in Go's gob encoding: a map from keys to groups. A group has {@code Labels} and
 * {@code Metrics}. The latter maps each metric name to a {@code Timestamp} and a {@code GobbableMetricFamily}, the
 * family's protobuf message. The families include the push time and failure time gauges. The file has no checksum.
 */
public final class PersistenceFile implements Closeable {
    /** The seconds between Go's epoch (the year 1) and the Unix epoch. */
    private static final long SECONDS_BEFORE_UNIX = 62_135_596_800L;

    private static final int TIME_BYTES_MIN = 1 + Long.BYTES + Integer.BYTES;

    /** The memory for a grouping label, excluding the characters. */
    private static final int LABEL_BYTES = 128;

    /** Thrown if a group in the file exceeds the caller's size limit. */
    public static final class GroupTooLargeException extends IOException {
        private static final long serialVersionUID = 1L;

        GroupTooLargeException(String message) {
            super(message);
        }
    }

    private final String name;
    private final InputStream stream;
    private final GobInput in;
    private final GobReader gob;
    private final int groupBytesMax;

    /** The memory that one group may take once decoded, which is ten times its size or more. */
    private final long groupMemoryMax;

    private GobReader.@Nullable MapType groupMapType;
    private long remainingGroups;

    PersistenceFile(String name, InputStream stream, long size, int groupBytesMax, long groupMemoryMax) {
        this.name = name;
        this.stream = stream;
        this.in = new GobInput(stream, size);
        this.gob = new GobReader(in);
        this.groupBytesMax = groupBytesMax;
        this.groupMemoryMax = groupMemoryMax;
    }

    /** Opens a persistence file read-only. The reader is unaffected if a running Pushgateway replaces the file. */
    public static PersistenceFile open(Path file, int groupBytesMax) throws IOException {
        try {
            if (Files.exists(file) && !Files.isRegularFile(file)) {
                throw new IOException("'" + file + "': it is not a regular file");
            }
            FileChannel channel = FileChannel.open(file);
            return new PersistenceFile(
                    "'" + file + "'",
                    new BufferedInputStream(Channels.newInputStream(channel)),
                    channel.size(),
                    groupBytesMax,
                    Runtime.getRuntime().maxMemory());
        } catch (IOException e) {
            throw new IOException("cannot read " + FileFailure.describe(e), e);
        }
    }

    /**
     * Reads the whole file to detect corruption before any group is used, and returns the number of groups.
     *
     * @throws IOException if the file is corrupt or not a persistence file, or a group is too large
     */
    public static long validate(Path file, int groupBytesMax) throws IOException {
        try (PersistenceFile reader = open(file, groupBytesMax)) {
            long groupCount = 0;
            while (reader.next().isPresent()) {
                groupCount++;
            }
            return groupCount;
        }
    }

    /**
     * Returns the next group, or empty at the end of the file. An empty file has no groups.
     *
     * @throws IOException if the file is corrupt or not a persistence file; the message gives the offset
     */
    public Optional<PushgatewayGroup> next() throws IOException {
        try {
            if (groupMapType == null && !in.isAtEnd()) {
                readHeader();
            }
            if (groupMapType == null || remainingGroups == 0) {
                requireEndOfFile();
                return Optional.empty();
            }
            remainingGroups--;
            gob.skip(groupMapType.keyType()); // the map key only repeats the labels
            return Optional.of(new GroupParser().read(groupMapType.elementType()));
        } catch (GobInput.MalformedException e) {
            String problem = groupMapType == null
                    ? " is truncated, damaged, or not a Pushgateway persistence file: "
                    : " is damaged: ";
            throw new IOException(name + problem + e.getMessage(), e);
        }
    }

    private void readHeader() throws IOException {
        GobReader.MapType map = gob.beginMap();
        if (!gob.hasField(map.elementType(), "Labels") || !gob.hasField(map.elementType(), "Metrics")) {
            throw in.malformedInputError("its values have no labels and metrics");
        }
        remainingGroups = in.readCount();
        groupMapType = map;
    }

    private void requireEndOfFile() throws IOException {
        in.endMessage();
        if (!in.isAtEnd()) {
            throw in.malformedInputError("more data follows the last group");
        }
    }

    @Override
    public void close() throws IOException {
        stream.close();
    }

    /** Parses one group. Skips unknown fields, which Pushgateway forks add. */
    private final class GroupParser {
        private final long startOffset = in.position();
        private final List<Label> labels = new ArrayList<>();
        private final Map<String, MetricFamily> families = new TreeMap<>();
        private long latestNanos;
        private long memoryBytes;

        PushgatewayGroup read(long type) throws IOException {
            gob.readStruct(type, field -> {
                switch (field.name()) {
                    case "Labels" -> gob.readMap(field.type(), this::readLabel);
                    case "Metrics" -> gob.readMap(field.type(), this::readFamily);
                    default -> gob.skip(field.type());
                }
            });
            // Prefer the time gauges, because scrapes exposed their values. Early Pushgateway versions lack them.
            long pushedAtNanos =
                    removeTimeGauge(PushTimeGauges.PUSH_TIME.name()).orElse(latestNanos);
            long failedAtNanos =
                    removeTimeGauge(PushTimeGauges.FAILURE_TIME.name()).orElse(0L);
            try {
                return new PushgatewayGroup(
                        GroupingKey.of(labels), List.copyOf(families.values()), pushedAtNanos, failedAtNanos);
            } catch (IllegalArgumentException e) {
                throw in.malformedInputError(Utf16.truncate(String.valueOf(e.getMessage()), 200));
            }
        }

        private void readLabel(GobReader.MapType map) throws IOException {
            chargeMemory(LABEL_BYTES);
            labels.add(new Label(readString(map.keyType()), readString(map.elementType())));
        }

        private void readFamily(GobReader.MapType map) throws IOException {
            String name = readString(map.keyType());
            gob.readStruct(map.elementType(), field -> {
                switch (field.name()) {
                    case "Timestamp" -> latestNanos = Math.max(latestNanos, parseTimeNanos(readBytes(field.type())));
                    case "GobbableMetricFamily" -> families.put(name, parseFamily(name, readBytes(field.type())));
                    default -> gob.skip(field.type());
                }
            });
            if (!families.containsKey(name)) {
                throw in.malformedInputError(describeFamily(name) + " has no protobuf message");
            }
        }

        private MetricFamily parseFamily(String name, byte[] message) throws IOException {
            MetricFamily family;
            try {
                chargeMemory(DecodedSize.estimate(MetricFamily.getDescriptor(), message, (bytes, from, to) -> {}));
                family = MetricFamily.parseFrom(message);
            } catch (InvalidProtocolBufferException e) {
                throw in.malformedInputError(describeFamily(name) + " is not a valid protobuf message");
            }
            if (!family.getName().equals(name)) {
                throw in.malformedInputError(describeFamily(name) + " has a message with another name");
            }
            return family;
        }

        /**
         * Converts the binary form of Go's {@code time.Time} (version, seconds, nanoseconds, time zone) to Unix
         * nanoseconds.
         */
        private long parseTimeNanos(byte[] time) throws IOException {
            if (time.length < TIME_BYTES_MIN) {
                throw in.malformedInputError("a time has only " + time.length + " bytes");
            }
            ByteBuffer buffer = ByteBuffer.wrap(time);
            return TimeUnit.SECONDS.toNanos(buffer.getLong(1) - SECONDS_BEFORE_UNIX) + buffer.getInt(1 + Long.BYTES);
        }

        private Optional<Long> removeTimeGauge(String name) {
            return Optional.ofNullable(families.remove(name))
                    .filter(family -> family.getMetricCount() > 0)
                    .map(family -> PushgatewayGroup.secondsToNanos(
                            family.getMetric(0).getGauge().getValue()));
        }

        private String readString(long type) throws IOException {
            return new String(readBytes(type), StandardCharsets.UTF_8);
        }

        private byte[] readBytes(long type) throws IOException {
            long length = gob.readLength(type);
            if (in.position() - startOffset + length > groupBytesMax) {
                throw new GroupTooLargeException("the group " + formatLabels() + " in " + name + " has more than "
                        + ByteCount.format(groupBytesMax));
            }
            chargeMemory(2 * length); // the bytes, and their decoded copy
            return in.readBytes((int) length);
        }

        private void chargeMemory(long bytes) throws IOException {
            memoryBytes += bytes;
            if (memoryBytes > groupMemoryMax) {
                throw new IOException("the group " + formatLabels() + " in " + name + " needs more than "
                        + ByteCount.format(groupMemoryMax)
                        + " of memory; raise the container memory limit, or -Xmx in QUORUMGATE_JAVA_OPTS");
            }
        }

        private String describeFamily(String family) {
            return "the metric " + GoQuote.quote(Utf16.truncate(family, 100)) + " of the group " + formatLabels();
        }

        private String formatLabels() {
            return Utf16.truncate(Label.format(labels), 200);
        }
    }
}

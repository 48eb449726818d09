package dev.quorumgate.state.senders;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map from OTLP stream ID to value, packed into one array. The array holds the stream count, then the
 * sorted IDs with the end offsets of their values, then the values.
 */
public final class StreamValues {
    public static final StreamValues NONE = new StreamValues(new byte[Integer.BYTES]);

    private static final int INDEX_BYTES = Long.BYTES + Integer.BYTES;

    private final byte[] packed;

    /** Wraps an array in the format of {@link #packed}. The array must not be modified afterwards. */
    public StreamValues(byte[] packed) {
        this.packed = packed;
    }

    /** Returns the backing array, which the caller must not modify. */
    public byte[] packed() {
        return packed;
    }

    public int size() {
        return ByteBuffer.wrap(packed).getInt(0);
    }

    /** Returns the value of a stream; null if there is none. */
    public byte @Nullable [] get(long id) {
        int position = firstFrom(id);
        return position < size() && id(position) == id ? value(position) : null;
    }

    /** Returns a copy with the given streams' values added or replaced. */
    public StreamValues with(SortedMap<Long, byte[]> changed) {
        if (changed.isEmpty()) {
            return this;
        }
        int size = size();
        int valueBytes = end(size - 1);
        for (Map.Entry<Long, byte[]> each : changed.entrySet()) {
            byte[] old = get(each.getKey());
            size += old == null ? 1 : 0;
            valueBytes += each.getValue().length - (old == null ? 0 : old.length);
        }
        Writer next = new Writer(size, valueBytes);
        int position = 0;
        for (Map.Entry<Long, byte[]> each : changed.entrySet()) {
            for (int until = firstFrom(each.getKey()); position < until; position++) {
                next.add(id(position), value(position));
            }
            position += position < size() && id(position) == each.getKey() ? 1 : 0;
            next.add(each.getKey(), each.getValue());
        }
        for (; position < size(); position++) {
            next.add(id(position), value(position));
        }
        return new StreamValues(next.bytes.array());
    }

    private int firstFrom(long id) {
        int low = 0;
        for (int high = size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (id(middle) < id) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private long id(int position) {
        return ByteBuffer.wrap(packed).getLong(indexAt(position));
    }

    private int end(int position) {
        return position < 0 ? 0 : ByteBuffer.wrap(packed).getInt(indexAt(position) + Long.BYTES);
    }

    /** Returns the value at a position below {@link #size}. */
    public byte[] value(int position) {
        int first = indexAt(size());
        return Arrays.copyOfRange(packed, first + end(position - 1), first + end(position));
    }

    private static int indexAt(int position) {
        return Integer.BYTES + INDEX_BYTES * position;
    }

    private static final class Writer {
        private final ByteBuffer bytes;
        private final int first;
        private int end;

        Writer(int size, int valueBytes) {
            this.first = indexAt(size);
            this.bytes = ByteBuffer.allocate(first + valueBytes).putInt(size);
        }

        void add(long id, byte[] value) {
            bytes.put(first + end, value);
            end += value.length;
            bytes.putLong(id).putInt(end);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof StreamValues that && Arrays.equals(packed, that.packed);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(packed);
    }

    @Override
    public String toString() {
        return HexFormat.of().formatHex(packed);
    }
}

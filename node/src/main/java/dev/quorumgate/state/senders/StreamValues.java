package dev.quorumgate.state.senders;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map from OTLP stream ID to value, packed into one array. The array holds the stream count, then the
 * sorted IDs with the end offsets of their values, then the values.
 */
public final class StreamValues {
    public static final StreamValues NONE = new StreamValues(new byte[Integer.BYTES]);

    private static final int INDEX_BYTES = Long.BYTES + Integer.BYTES;

    // VarHandles avoid allocating a buffer for each step of a search.
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] packedBytes;

    /** Wraps an array in the format of {@link #packedBytes}. The array must not be modified afterwards. */
    public StreamValues(byte[] packedBytes) {
        this.packedBytes = packedBytes;
    }

    /** Returns the backing array, which the caller must not modify. */
    public byte[] packedBytes() {
        return packedBytes;
    }

    public int size() {
        return (int) INTS.get(packedBytes, 0);
    }

    /** Returns the value of a stream; null if there is none. */
    public byte @Nullable [] get(long id) {
        int position = ceilingIndex(id);
        return hasIdAt(position, id) ? valueAt(position) : null;
    }

    public SortedMap<Long, byte[]> toMap() {
        SortedMap<Long, byte[]> values = new TreeMap<>();
        for (int position = 0; position < size(); position++) {
            values.put(idAt(position), valueAt(position));
        }
        return values;
    }

    /** Returns by how much {@link #packedBytes} would grow if the given streams' values were added or replaced. */
    public long growthWith(SortedMap<Long, byte[]> changed) {
        long growth = 0;
        for (Map.Entry<Long, byte[]> entry : changed.entrySet()) {
            byte[] old = get(entry.getKey());
            growth += entry.getValue().length + (old == null ? INDEX_BYTES : -old.length);
        }
        return growth;
    }

    /** Returns a copy with the given streams' values added or replaced. */
    public StreamValues with(SortedMap<Long, byte[]> changed) {
        if (changed.isEmpty()) {
            return this;
        }
        int size = size();
        int valueBytes = valueEndOffset(size - 1);
        int[] positions = new int[changed.size()];
        int i = 0;
        for (Map.Entry<Long, byte[]> entry : changed.entrySet()) {
            int position = ceilingIndex(entry.getKey());
            positions[i++] = position;
            if (hasIdAt(position, entry.getKey())) {
                valueBytes -= valueEndOffset(position) - valueEndOffset(position - 1);
            } else {
                size++;
            }
            valueBytes += entry.getValue().length;
        }
        Writer next = new Writer(size, valueBytes);
        int position = 0;
        i = 0;
        for (Map.Entry<Long, byte[]> entry : changed.entrySet()) {
            for (int until = positions[i++]; position < until; position++) {
                next.add(idAt(position), valueAt(position));
            }
            position += hasIdAt(position, entry.getKey()) ? 1 : 0;
            next.add(entry.getKey(), entry.getValue());
        }
        for (; position < size(); position++) {
            next.add(idAt(position), valueAt(position));
        }
        return new StreamValues(next.bytes.array());
    }

    private boolean hasIdAt(int position, long id) {
        return position < size() && idAt(position) == id;
    }

    private int ceilingIndex(long id) {
        int low = 0;
        for (int high = size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (idAt(middle) < id) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private long idAt(int position) {
        return (long) LONGS.get(packedBytes, indexEntryOffset(position));
    }

    private int valueEndOffset(int position) {
        return position < 0 ? 0 : (int) INTS.get(packedBytes, indexEntryOffset(position) + Long.BYTES);
    }

    /** Returns the value at a position below {@link #size}. */
    public byte[] valueAt(int position) {
        int valuesOffset = indexEntryOffset(size());
        return Arrays.copyOfRange(
                packedBytes, valuesOffset + valueEndOffset(position - 1), valuesOffset + valueEndOffset(position));
    }

    private static int indexEntryOffset(int position) {
        return Integer.BYTES + INDEX_BYTES * position;
    }

    private static final class Writer {
        private final ByteBuffer bytes;
        private final int valuesOffset;
        private int end;

        Writer(int size, int valueBytes) {
            this.valuesOffset = indexEntryOffset(size);
            this.bytes = ByteBuffer.allocate(valuesOffset + valueBytes).putInt(size);
        }

        void add(long id, byte[] value) {
            bytes.put(valuesOffset + end, value);
            end += value.length;
            bytes.putLong(id).putInt(end);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof StreamValues that && Arrays.equals(packedBytes, that.packedBytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(packedBytes);
    }

    @Override
    public String toString() {
        return HexFormat.of().formatHex(packedBytes);
    }
}

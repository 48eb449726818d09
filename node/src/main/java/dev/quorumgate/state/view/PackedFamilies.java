package dev.quorumgate.state.view;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.FamilyOrigin;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Packs the families of a typical group into one array, and unpacks a family on each read. The garbage collector copies
 * every object that survives a push, so per-family objects would slow down pushes when there are many groups.
 *
 * <p>The array holds one header per family, followed by the metrics. Families often start with the same grouping
 * labels, so each omits the prefix that it shares with the first family. This layout is never written to disk.
 */
public final class PackedFamilies extends GroupFamilies {
    static final PackedFamilies EMPTY = new PackedFamilies(new FamilyMetadata[0], new byte[0], null, 0);

    /**
     * The maximum number of packed families. Together with the size limit, it keeps offsets within two bytes, and
     * bounds the cost of pushing one family, which copies all others.
     */
    static final int FAMILIES_MAX = 64;

    public static final int METRIC_BYTES_MAX = 16 << 10;

    // Header field offsets.
    private static final int CREATED_SEQUENCE = 0;
    private static final int PUSHED_AT = CREATED_SEQUENCE + Long.BYTES;
    private static final int METRIC_COUNT = PUSHED_AT + Long.BYTES;
    private static final int PREFIX_LENGTH = METRIC_COUNT + Character.BYTES;
    private static final int END = PREFIX_LENGTH + Character.BYTES;
    private static final int HEADER_BYTES = END + Character.BYTES;

    /** The size limit leaves the top two bits of the metric count free, so they hold the family's origin. */
    private static final int COUNT_BITS = 14;

    // VarHandles avoid allocating a buffer for each family read.
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle CHARS = MethodHandles.byteArrayViewVarHandle(char[].class, ByteOrder.BIG_ENDIAN);

    /** A cache for sharing equal metadata arrays between groups. Affects only performance. */
    private static final AtomicReferenceArray<WeakReference<FamilyMetadata[]>> metadataCache =
            new AtomicReferenceArray<>(1024);

    private final FamilyMetadata[] metadata;
    private final byte[] packed;

    /** The renewal time of each family, or null if all are 0, as when expiry is disabled. */
    private final long @Nullable [] renewedNanos;

    private final long fingerprint;

    private PackedFamilies(FamilyMetadata[] metadata, byte[] packed, long @Nullable [] renewedNanos, long fingerprint) {
        this.metadata = metadata;
        this.packed = packed;
        this.renewedNanos = renewedNanos;
        this.fingerprint = fingerprint;
    }

    static boolean canHold(List<GroupFamily> families) {
        long bytes = 0;
        for (GroupFamily family : families) {
            if (family.tree() != null) {
                return false;
            }
            bytes += family.byteCount();
        }
        return families.size() <= FAMILIES_MAX && bytes <= METRIC_BYTES_MAX;
    }

    @Override
    public int size() {
        return metadata.length;
    }

    @Override
    public List<String> names() {
        List<String> names = new ArrayList<>(size());
        for (FamilyMetadata familyMetadata : metadata) {
            names.add(familyMetadata.name());
        }
        return names;
    }

    @Override
    public List<GroupFamily> toList() {
        List<GroupFamily> families = new ArrayList<>(size());
        for (int i = 0; i < size(); i++) {
            families.add(unpack(i));
        }
        return families;
    }

    @Override
    public @Nullable GroupFamily get(String name) {
        int position = positionOf(name);
        return position < 0 ? null : unpack(position);
    }

    @Override
    @Nullable
    MetricFamily metrics(String name) {
        int position = positionOf(name);
        return position < 0
                ? null
                : MetricFamily.ofCanonical(metadata[position], metricsAt(position), metricCountAt(position));
    }

    @Override
    public GroupFamilies with(List<GroupFamily> written, List<String> removed) {
        List<GroupFamily> families = size() == 0 || hasSameNames(written) ? written : mergeFamilies(written, removed);
        return canHold(families) ? pack(families) : FamilyTree.EMPTY.with(families, List.of());
    }

    @Override
    public long seriesCount() {
        long series = 0;
        for (int i = 0; i < size(); i++) {
            series += metricCountAt(i);
        }
        return series;
    }

    @Override
    public long metricBytes() {
        long prefixes = 0;
        for (int i = 0; i < size(); i++) {
            prefixes += readUnsignedShort(i * HEADER_BYTES + PREFIX_LENGTH);
        }
        return packed.length - (long) size() * HEADER_BYTES + prefixes;
    }

    @Override
    long fingerprint(String name) {
        return fingerprint;
    }

    private int positionOf(String name) {
        int hash = name.hashCode(); // a group's family names often share long prefixes
        for (int i = 0; i < metadata.length; i++) {
            if (metadata[i].name().hashCode() == hash && metadata[i].name().equals(name)) {
                return i;
            }
        }
        return -1;
    }

    private boolean hasSameNames(List<GroupFamily> families) {
        boolean isSame = families.size() == size();
        for (int i = 0; isSame && i < size(); i++) {
            isSame = metadata[i].name().equals(families.get(i).name());
        }
        return isSame;
    }

    private List<GroupFamily> mergeFamilies(List<GroupFamily> written, List<String> removed) {
        NavigableMap<String, GroupFamily> byName = new TreeMap<>(CodePointOrder.INSTANCE);
        toList().forEach(family -> byName.put(family.name(), family));
        removed.forEach(byName::remove);
        written.forEach(family -> byName.put(family.name(), family));
        return List.copyOf(byName.values());
    }

    private PackedFamilies pack(List<GroupFamily> families) {
        FamilyMetadata[] newMetadata = new FamilyMetadata[families.size()];
        int[] prefixes = new int[families.size()];
        int length = families.size() * HEADER_BYTES;
        for (int i = 0; i < families.size(); i++) {
            byte[] metrics = families.get(i).metrics();
            newMetadata[i] = families.get(i).metadata();
            prefixes[i] = i == 0 ? 0 : commonPrefixLength(families.get(0).metrics(), metrics);
            length += metrics.length - prefixes[i];
        }
        ByteBuffer out = ByteBuffer.allocate(length).position(families.size() * HEADER_BYTES);
        long hash = 0;
        long[] renewed = null;
        for (int i = 0; i < families.size(); i++) {
            GroupFamily family = families.get(i);
            int header = i * HEADER_BYTES;
            out.put(family.metrics(), prefixes[i], family.metrics().length - prefixes[i])
                    .putLong(header + CREATED_SEQUENCE, family.createdSequence())
                    .putLong(header + PUSHED_AT, family.pushedAtNanos())
                    .putChar(
                            header + METRIC_COUNT, (char) (family.origin().code() << COUNT_BITS | family.metricCount()))
                    .putChar(header + PREFIX_LENGTH, (char) prefixes[i])
                    .putChar(header + END, (char) out.position());
            hash = Hash64.mix(hash, family.fingerprint());
            if (family.renewedNanos() != 0) {
                renewed = renewed == null ? new long[families.size()] : renewed;
                renewed[i] = family.renewedNanos();
            }
        }
        return new PackedFamilies(
                Arrays.equals(newMetadata, metadata) ? metadata : internMetadata(newMetadata),
                out.array(),
                renewed,
                hash);
    }

    /**
     * Returns a cached equal array if available, so that groups share one instance. Sharing saves a scrape one CPU
     * cache miss per family.
     */
    private static FamilyMetadata[] internMetadata(FamilyMetadata[] newMetadata) {
        int slot = Math.floorMod(Arrays.hashCode(newMetadata), metadataCache.length());
        WeakReference<FamilyMetadata[]> reference = metadataCache.get(slot);
        FamilyMetadata[] cached = reference == null ? null : reference.get();
        if (cached != null && Arrays.equals(cached, newMetadata)) {
            return cached;
        }
        metadataCache.set(slot, new WeakReference<>(newMetadata));
        return newMetadata;
    }

    private static int commonPrefixLength(byte[] first, byte[] other) {
        int mismatch = Arrays.mismatch(first, other);
        return mismatch < 0 ? other.length : mismatch;
    }

    private GroupFamily unpack(int position) {
        int header = position * HEADER_BYTES;
        return new GroupFamily(
                MetricFamily.ofCanonical(metadata[position], metricsAt(position), metricCountAt(position)),
                (long) LONGS.get(packed, header + CREATED_SEQUENCE),
                (long) LONGS.get(packed, header + PUSHED_AT),
                renewedNanos == null ? 0 : renewedNanos[position],
                FamilyOrigin.of(readUnsignedShort(header + METRIC_COUNT) >> COUNT_BITS));
    }

    private byte[] metricsAt(int position) {
        int header = position * HEADER_BYTES;
        int metricsOffset = size() * HEADER_BYTES;
        int start = position == 0 ? metricsOffset : readUnsignedShort(header - HEADER_BYTES + END);
        int prefix = readUnsignedShort(header + PREFIX_LENGTH);
        byte[] metrics = new byte[prefix + readUnsignedShort(header + END) - start];
        System.arraycopy(packed, metricsOffset, metrics, 0, prefix);
        System.arraycopy(packed, start, metrics, prefix, metrics.length - prefix);
        return metrics;
    }

    private int metricCountAt(int position) {
        return readUnsignedShort(position * HEADER_BYTES + METRIC_COUNT) & ((1 << COUNT_BITS) - 1);
    }

    private int readUnsignedShort(int offset) {
        return (char) CHARS.get(packed, offset);
    }
}

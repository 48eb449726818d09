package dev.quorumgate.gateway.jobs;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.ImmutableLongArray;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.quorumgate.gateway.jobs.cache.HashIndex;
import dev.quorumgate.gateway.jobs.policy.JobPolicy;
import dev.quorumgate.gateway.schedule.Deadline;
import dev.quorumgate.metrics.model.GroupingKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.LongBuffer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The summaries of a job's checks, by check number. The first ones are objects, which the cache can keep. The others
 * are packed into a fraction of that memory, because the groups of one job with a changing label can fill the heap. Not
 * thread-safe.
 */
final class CheckSummaries extends AbstractList<CheckSummary> implements RandomAccess {
    /** Small arrays fit into a fragmented heap. */
    private static final int CHECKS_PER_CHUNK = 512;

    private static final int VARINT_BYTES_MAX = 10;
    private static final int SHARED_TRAITS_MAX = 1000;

    /** The parts of a summary other than its times. Most checks of a job have them in common. */
    private record Traits(
            JobPolicy policy,
            boolean isListed,
            boolean usesLearnedInterval,
            boolean hasWarnings,
            boolean hasSkippedRun,
            boolean isPaused,
            List<Deadline.ActiveRun> activeRuns,
            boolean hasTrouble,
            boolean explainsMissingRun,
            boolean isFlapping,
            Optional<LearnedRuns.Silence> silence,
            Optional<List<?>> sharedAlert) {}

    /** Stores each number of a check as its difference from the same number of the chunk's first check. */
    private static final class Chunk {
        private final Traits[] traits = new Traits[CHECKS_PER_CHUNK];
        private final List<GroupingKey> failingGroups = new ArrayList<>();
        private final int[] offsets = new int[CHECKS_PER_CHUNK + 1];
        private long[] bases = {};
        private byte[] varints = {};

        void write(int slot, long[] numbers) throws IOException {
            bases = slot == 0 ? numbers : bases;
            int offset = offsets[slot];
            varints = Bytes.ensureCapacity(varints, offset + VARINT_BYTES_MAX * (numbers.length + 1), offset);
            CodedOutputStream out = CodedOutputStream.newInstance(varints, offset, varints.length - offset);
            out.writeUInt32NoTag(numbers.length);
            for (int i = 0; i < numbers.length; i++) {
                out.writeSInt64NoTag(numbers[i] - baseAt(i));
            }
            offsets[slot + 1] = offset + out.getTotalBytesWritten();
            varints = slot == CHECKS_PER_CHUNK - 1 ? Arrays.copyOf(varints, offsets[slot + 1]) : varints;
        }

        long[] read(int slot) throws IOException {
            CodedInputStream in = CodedInputStream.newInstance(varints, offsets[slot], varints.length - offsets[slot]);
            long[] numbers = new long[in.readUInt32()];
            for (int i = 0; i < numbers.length; i++) {
                numbers[i] = in.readSInt64() + baseAt(i);
            }
            return numbers;
        }

        private long baseAt(int index) {
            return index < bases.length ? bases[index] : 0;
        }
    }

    private final HashIndex keyHashes;
    private final long objectBytesMax;
    private final List<CheckSummary> objects = new ArrayList<>();
    private final List<Chunk> chunks = new ArrayList<>();
    private final Map<Traits, Traits> sharedTraits = new HashMap<>();
    private final List<CheckSummary> placeholders = new ArrayList<>();
    private long objectBytes;
    private int packedCount;

    CheckSummaries(HashIndex keyHashes, long objectBytesMax) {
        this.keyHashes = keyHashes;
        this.objectBytesMax = objectBytesMax;
    }

    /** Returns the matching checks as a view, which keeps no summary unpacked. */
    static List<CheckSummary> select(List<CheckSummary> checks, Predicate<CheckSummary> filter) {
        return selectAt(checks, IntStream.range(0, checks.size()).filter(i -> filter.test(checks.get(i))));
    }

    static List<CheckSummary> selectAt(List<CheckSummary> checks, IntStream positions) {
        return Lists.transform(Ints.asList(positions.toArray()), checks::get);
    }

    /** Appends a summary. Those of placeholders must come last. */
    @Override
    public boolean add(CheckSummary check) {
        if (check.isPlaceholder()) {
            placeholders.add(check);
        } else if (packedCount == 0 && objectBytes + check.heapBytes() <= objectBytesMax) {
            objects.add(check);
            objectBytes += check.heapBytes();
        } else {
            try {
                pack(check);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return true;
    }

    @Override
    public CheckSummary get(int number) {
        int position = number - objects.size();
        if (position < 0) {
            return objects.get(number);
        }
        try {
            return position < packedCount ? unpack(position) : placeholders.get(position - packedCount);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public int size() {
        return objects.size() + packedCount + placeholders.size();
    }

    /** Returns the first summaries, which are not packed. */
    List<CheckSummary> objects() {
        return objects;
    }

    long objectBytes() {
        return objectBytes;
    }

    /** Leaves out what only the cache needs. */
    private void pack(CheckSummary check) throws IOException {
        int slot = packedCount++ % CHECKS_PER_CHUNK;
        if (slot == 0) {
            chunks.add(new Chunk());
        }
        if (sharedTraits.size() == SHARED_TRAITS_MAX) {
            sharedTraits.clear();
        }
        Chunk chunk = Iterables.getLast(chunks);
        CheckSummary.Trouble trouble = check.trouble();
        chunk.traits[slot] = sharedTraits.computeIfAbsent(
                new Traits(
                        check.policy(),
                        check.isListed(),
                        check.usesLearnedInterval(),
                        check.hasWarnings(),
                        check.hasSkippedRun(),
                        check.isPaused(),
                        check.activeRuns(),
                        check.hasTrouble(),
                        trouble.explainsMissingRun(),
                        trouble.isFlapping(),
                        trouble.silence(),
                        trouble.sharedAlert()),
                Function.identity());
        long[] numbers = {
            check.pausedUntilSeconds(),
            check.lastRunNanos(),
            check.lastActivityNanos(),
            check.deadlineSeconds(),
            check.runningSinceNanos()
        };
        if (check.hasTrouble()) {
            long[] ofTrouble = {
                trouble.failedAtNanos(),
                trouble.failingSinceNanos(),
                trouble.missedFromSeconds(),
                trouble.outputNanos(),
                chunk.failingGroups.size(),
                trouble.failingGroups().size()
            };
            numbers = Longs.concat(numbers, ofTrouble, trouble.failureTimes().toArray());
            chunk.failingGroups.addAll(trouble.failingGroups());
        }
        chunk.write(slot, numbers);
    }

    private CheckSummary unpack(int position) throws IOException {
        Chunk chunk = chunks.get(position / CHECKS_PER_CHUNK);
        Traits traits = chunk.traits[position % CHECKS_PER_CHUNK];
        // The arguments read the numbers in the order in which they were packed.
        LongBuffer numbers = LongBuffer.wrap(chunk.read(position % CHECKS_PER_CHUNK));
        return new CheckSummary(
                keyHashes.hashAt(objects.size() + position),
                /* fingerprint= */ 0,
                /* validFromNanos= */ 0,
                /* validUntilNanos= */ 0,
                traits.policy,
                traits.isListed,
                /* isPlaceholder= */ false,
                traits.usesLearnedInterval,
                traits.hasWarnings,
                traits.hasSkippedRun,
                traits.isPaused,
                numbers.get(),
                numbers.get(),
                numbers.get(),
                numbers.get(),
                numbers.get(),
                traits.activeRuns,
                traits.hasTrouble ? unpackTrouble(traits, numbers, chunk.failingGroups) : CheckSummary.Trouble.NONE);
    }

    private static CheckSummary.Trouble unpackTrouble(Traits traits, LongBuffer numbers, List<GroupingKey> groups) {
        long failedAtNanos = numbers.get();
        long failingSinceNanos = numbers.get();
        long missedFromSeconds = numbers.get();
        long outputNanos = numbers.get();
        int firstGroup = (int) numbers.get();
        int groupCount = (int) numbers.get();
        return new CheckSummary.Trouble(
                failedAtNanos,
                failingSinceNanos,
                traits.explainsMissingRun,
                traits.isFlapping,
                traits.silence,
                missedFromSeconds,
                traits.sharedAlert,
                ImmutableLongArray.copyOf(Arrays.copyOfRange(numbers.array(), numbers.position(), numbers.limit())),
                outputNanos,
                groupCount == 0 ? List.of() : List.copyOf(groups.subList(firstGroup, firstGroup + groupCount)));
    }
}

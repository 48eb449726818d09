package dev.quorumgate.state.exports;

import dev.quorumgate.state.senders.KnownProcess;
import dev.quorumgate.state.senders.Sender;
import dev.quorumgate.state.senders.WriterSum;
import java.util.SortedMap;
import java.util.function.LongUnaryOperator;

/**
 * Rewrites the cluster timestamps in the rows of {@link ProcessTables}. Timestamps from a sender's clock identify its
 * streams, and must not change.
 */
public final class ProcessTimestamps {
    private ProcessTimestamps() {}

    public static Sender mapClusterTimes(Sender row, LongUnaryOperator mapper) {
        SortedMap<Long, byte[]> changed = WriterSum.mapClusterTimes(row.values(), mapper);
        byte[] value = row.values().get(ProcessTables.VALUE);
        if (value != null) {
            changed.put(ProcessTables.VALUE, mapClusterTimes(value, mapper));
        }
        return new Sender(
                row.id(),
                row.job(),
                row.startNanos(),
                mapper.applyAsLong(row.seenNanos()),
                row.mayHaveBeenEvicted(),
                row.intervalSeconds(),
                row.values().with(changed));
    }

    /**
     * Rewrites the cluster timestamps in an encoded value. Rows have no type tag, so the length decides: an encoded
     * process has an odd length. A {@link LastStreamStart} may be mistaken for a gauge contribution, which at worst
     * affects a warning.
     */
    private static byte[] mapClusterTimes(byte[] value, LongUnaryOperator mapper) {
        if (value.length % GaugeContribution.BYTES == 0) {
            return GaugeContribution.encode(GaugeContribution.decode(value, null).stream()
                    .map(contribution -> contribution.withTime(mapper.applyAsLong(contribution.timeNanos())))
                    .toList());
        }
        return value.length % 2 == 0
                ? value
                : KnownProcess.decode(value).withClusterTimes(mapper).encode();
    }
}

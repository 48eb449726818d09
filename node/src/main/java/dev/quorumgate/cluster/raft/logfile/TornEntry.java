package dev.quorumgate.cluster.raft.logfile;

/**
 * Distinguishes an entry that was never completely on disk from a damaged one. Both have a wrong checksum.
 *
 * <p>A disk writes whole sectors. If the power fails during a write, the missing sectors are still zero, because Ratis had
 * filled the file in advance. Such an entry was not acknowledged, because the disk had not confirmed it yet. An entry
 * without a missing sector was complete, so any error in it appeared later.
 *
 * <p>The two cannot always be distinguished. An entry with a missing sector and intact entries after it counts as damage, so
 * the operator decides: a disk that reorders its writes may leave it, but also a sector that was lost later. Two cases count
 * as an unfinished write, although they may be damage: a last entry with a sector of zeros, and a file that someone
 * truncated within its last entry.
 */
final class TornEntry {
    /** The smallest unit that any disk writes. */
    private static final int SECTOR = 512;

    /** The written data ends at the missing sector. Entries have no longer runs of zeros than the numbers in them. */
    private static final int ZEROS_MAX = 16;

    /** The polynomial of CRC-32C, with the lowest bit first. */
    private static final int POLYNOMIAL = 0x82F63B78;

    private final SegmentBytes bytes;
    private final int at;

    private TornEntry(SegmentBytes bytes, int at) {
        this.bytes = bytes;
        this.at = at;
    }

    /** Whether the damaged frame at {@code at} was never completely on disk and is the last one. */
    static boolean isAt(SegmentBytes bytes, int at) {
        TornEntry entry = new TornEntry(bytes, at);
        int written = bytes.endOfWritten();
        return entry.lacksASector(written)
                && !entry.isWholeButForItsLength(written)
                && !entry.isWholeButForOneBit()
                && bytes.entryBehind(at).isEmpty();
    }

    private boolean lacksASector(int written) {
        if (bytes.isZero(at, at + 1)) {
            return bytes.isZero(at, Math.min(endOfSector(at), written));
        }
        long end = bytes.endOfFrame(at);
        int here = (int) Math.min(end, bytes.size());
        for (int sector = endOfSector(at); sector < here; sector = endOfSector(sector)) {
            if (bytes.isZero(sector, Math.min(endOfSector(sector), here)) && isWrittenUpTo(sector)) {
                return true;
            }
        }
        return end > bytes.size() && isWrittenUpTo(bytes.size());
    }

    private boolean isWrittenUpTo(int end) {
        return !bytes.isZero(Math.max(at, end - ZEROS_MAX), end);
    }

    private static int endOfSector(int position) {
        return (position / SECTOR + 1) * SECTOR;
    }

    /** The last bytes of the checksum may be zero. */
    private boolean isWholeButForItsLength(int written) {
        int last = Math.min(written + SegmentBytes.CHECKSUM_BYTES, bytes.size());
        for (int end = written; end <= last; end++) {
            if (bytes.isWholeWithEnd(at, end)) {
                return true;
            }
        }
        return false;
    }

    /** The effect of a flipped bit on the checksum depends only on the number of bits after it. */
    private boolean isWholeButForOneBit() {
        long end = bytes.endOfFrame(at);
        if (end < 0 || end > bytes.size()) {
            return false;
        }
        int to = (int) end - SegmentBytes.CHECKSUM_BYTES;
        int difference = bytes.checksumDifference(at, to);
        int change = 1;
        for (long bit = (long) (to - at) * Byte.SIZE; bit > 0; bit--) {
            change = (change >>> 1) ^ (POLYNOMIAL & -(change & 1));
            if (change == difference) {
                return true;
            }
        }
        return Integer.bitCount(difference) == 1; // in the checksum itself
    }
}

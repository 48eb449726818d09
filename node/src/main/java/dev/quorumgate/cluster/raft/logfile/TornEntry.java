package dev.quorumgate.cluster.raft.logfile;

/**
 * Distinguishes a torn (partially written) log entry from a corrupt entry. Both fail their checksum.
 *
 * <p>A disk writes whole sectors. If the power fails during a write, the unwritten sectors remain zero, because Ratis
 * preallocates the file. A torn entry was never acknowledged, because its sync had not completed. An entry without a
 * missing sector was written completely, so any error in it arose later.
 *
 * <p>Some cases are ambiguous. A missing sector followed by intact entries counts as corruption, so that the operator
 * decides: the cause may be reordered disk writes, or a sector that was lost later. Two cases count as torn although
 * they may be corruption: a last entry with a zeroed sector, and a file that was truncated within its last entry.
 */
final class TornEntry {
    /** The smallest unit that any disk writes. */
    private static final int SECTOR = 512;

    /**
     * The number of bytes before a missing sector that must not all be zero. A torn write has data right up to the
     * missing sector, and zero runs within an entry are no longer than its numeric fields.
     */
    private static final int ZEROS_MAX = 16;

    /** The CRC-32C polynomial, least significant bit first. */
    private static final int POLYNOMIAL = 0x82F63B78;

    private final SegmentBytes bytes;
    private final int at;

    private TornEntry(SegmentBytes bytes, int at) {
        this.bytes = bytes;
        this.at = at;
    }

    /** Returns whether the invalid frame at the given offset is partially written and is the segment's last frame. */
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

    /**
     * Returns whether only the frame's length prefix is corrupt. Tries several end offsets, because the checksum may
     * end in zero bytes.
     */
    private boolean isWholeButForItsLength(int written) {
        int last = Math.min(written + SegmentBytes.CHECKSUM_BYTES, bytes.size());
        for (int end = written; end <= last; end++) {
            if (bytes.isWholeWithEnd(at, end)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a single flipped bit explains the checksum mismatch. A flipped bit's effect on the checksum
     * depends only on the number of bits after it.
     */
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

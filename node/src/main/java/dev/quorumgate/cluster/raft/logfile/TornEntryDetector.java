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
final class TornEntryDetector {
    /** The smallest unit that any disk writes. */
    private static final int SECTOR_BYTES = 512;

    /**
     * The number of bytes before a missing sector that must not all be zero. A torn write has data right up to the
     * missing sector, and zero runs within an entry are no longer than its numeric fields.
     */
    private static final int ZEROS_MAX = 16;

    /** The CRC-32C polynomial, least significant bit first. */
    private static final int POLYNOMIAL = 0x82F63B78;

    private final LogSegmentBuffer bytes;
    private final int frameOffset;

    private TornEntryDetector(LogSegmentBuffer bytes, int frameOffset) {
        this.bytes = bytes;
        this.frameOffset = frameOffset;
    }

    /** Returns whether the invalid frame at the given offset is partially written and is the segment's last frame. */
    static boolean isTornEntry(LogSegmentBuffer bytes, int frameOffset) {
        TornEntryDetector detector = new TornEntryDetector(bytes, frameOffset);
        int dataEnd = bytes.dataEndOffset();
        return detector.hasMissingSector(dataEnd)
                && !detector.hasOnlyCorruptLength(dataEnd)
                && !detector.hasSingleBitError()
                && bytes.findEntryAfter(frameOffset).isEmpty();
    }

    private boolean hasMissingSector(int dataEnd) {
        if (bytes.isAllZeros(frameOffset, frameOffset + 1)) {
            return bytes.isAllZeros(frameOffset, Math.min(endOfSector(frameOffset), dataEnd));
        }
        long end = bytes.frameEndOffset(frameOffset);
        int endInFile = (int) Math.min(end, bytes.size());
        for (int sector = endOfSector(frameOffset); sector < endInFile; sector = endOfSector(sector)) {
            if (bytes.isAllZeros(sector, Math.min(endOfSector(sector), endInFile)) && isWrittenUpTo(sector)) {
                return true;
            }
        }
        return end > bytes.size() && isWrittenUpTo(bytes.size());
    }

    private boolean isWrittenUpTo(int end) {
        return !bytes.isAllZeros(Math.max(frameOffset, end - ZEROS_MAX), end);
    }

    private static int endOfSector(int position) {
        return (position / SECTOR_BYTES + 1) * SECTOR_BYTES;
    }

    /**
     * Returns whether only the frame's length prefix is corrupt. Tries several end offsets, because the checksum may
     * end in zero bytes.
     */
    private boolean hasOnlyCorruptLength(int dataEnd) {
        int lastEnd = Math.min(dataEnd + LogSegmentBuffer.CHECKSUM_BYTES, bytes.size());
        for (int end = dataEnd; end <= lastEnd; end++) {
            if (bytes.isValidFrameEndingAt(frameOffset, end)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a single flipped bit explains the checksum mismatch. A flipped bit's effect on the checksum
     * depends only on the number of bits after it.
     */
    private boolean hasSingleBitError() {
        long end = bytes.frameEndOffset(frameOffset);
        if (end < 0 || end > bytes.size()) {
            return false;
        }
        int checksumOffset = (int) end - LogSegmentBuffer.CHECKSUM_BYTES;
        int difference = bytes.checksumDifference(frameOffset, checksumOffset);
        int flipEffect = 1;
        for (long bit = (long) (checksumOffset - frameOffset) * Byte.SIZE; bit > 0; bit--) {
            flipEffect = (flipEffect >>> 1) ^ (POLYNOMIAL & -(flipEffect & 1));
            if (flipEffect == difference) {
                return true;
            }
        }
        return Integer.bitCount(difference) == 1; // in the checksum itself
    }
}

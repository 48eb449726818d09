package dev.quorumgate.clustertests.storage;

import dev.quorumgate.clustertests.harness.Directories;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Helpers that inspect and corrupt a node's files, to simulate disk faults. */
public final class FileCorruption {
    private static final int LOG_HEADER_BYTES = 8;

    private FileCorruption() {}

    /** Returns the most recently modified file under a directory whose name matches the regular expression. */
    public static Path findNewestFile(Path directory, String namePattern) throws IOException {
        return Directories.listRecursively(directory).stream()
                .filter(file -> file.getFileName().toString().matches(namePattern))
                .max(Comparator.comparing(file -> file.toFile().lastModified()))
                .orElseThrow();
    }

    /** Inverts all bits of one byte. A second call restores the file. */
    public static void invertByte(Path file, long position) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer buffer = ByteBuffer.allocate(1);
            channel.read(buffer, position);
            buffer.put(0, (byte) ~buffer.get(0));
            channel.write(buffer.flip(), position);
        }
    }

    /** Flips one bit of the byte at the position. Bit 0 is the least significant. */
    static void flipBit(Path file, long position, int bit) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(position);
            int before = bytes.read();
            bytes.seek(position);
            bytes.write(before ^ (1 << bit));
        }
    }

    /** Overwrites the file with zeros, from the given offset to the end. */
    static void zeroTail(Path file, long from) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(from);
            bytes.write(new byte[Math.toIntExact(bytes.length() - from)]);
        }
    }

    /**
     * Returns the offset of each entry in a log segment. An entry starts with its length as a varint, and ends with a
     * four-byte checksum.
     */
    public static List<Long> findEntryOffsets(Path segment) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment)).position(LOG_HEADER_BYTES);
        List<Long> offsets = new ArrayList<>();
        while (bytes.hasRemaining() && bytes.get(bytes.position()) != 0) {
            offsets.add((long) bytes.position());
            int length = 0;
            int shift = 0;
            byte next;
            do {
                next = bytes.get();
                length |= (next & 0x7f) << shift;
                shift += 7;
            } while (next < 0);
            bytes.position(bytes.position() + length + Integer.BYTES);
        }
        return offsets;
    }

    /** Returns the SHA-256 digest of each file under a directory. */
    static Map<Path, String> computeDigests(Path directory) throws Exception {
        Map<Path, String> digests = new TreeMap<>();
        for (Path file : Directories.listRecursively(directory)) {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file));
            digests.put(file, HexFormat.of().formatHex(digest));
        }
        return digests;
    }
}

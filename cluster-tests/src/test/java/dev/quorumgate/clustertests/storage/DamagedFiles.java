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

/** Damage to the files of a node, as a disk may do it. */
public final class DamagedFiles {
    private static final int LOG_HEADER_BYTES = 8;

    private DamagedFiles() {}

    /** The file below a directory that was written last of those whose name matches. */
    public static Path newest(Path directory, String name) throws IOException {
        return Directories.filesBelow(directory).stream()
                .filter(file -> file.getFileName().toString().matches(name))
                .max(Comparator.comparing(file -> file.toFile().lastModified()))
                .orElseThrow();
    }

    /** Turns a byte round; the second time the file is as it was. */
    public static void changeByte(Path file, long position) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, position);
            one.put(0, (byte) ~one.get(0));
            channel.write(one.flip(), position);
        }
    }

    /** Bit 0 is the lowest one of the byte. */
    static void flipBit(Path file, long position, int bit) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(position);
            int before = bytes.read();
            bytes.seek(position);
            bytes.write(before ^ (1 << bit));
        }
    }

    /** Turns all from a position on into zeros. */
    static void zero(Path file, long from) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(from);
            bytes.write(new byte[Math.toIntExact(bytes.length() - from)]);
        }
    }

    /** Where each entry of a log segment begins: with its length as a varint. A checksum of four bytes ends it. */
    public static List<Long> entries(Path segment) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment)).position(LOG_HEADER_BYTES);
        List<Long> entries = new ArrayList<>();
        while (bytes.hasRemaining() && bytes.get(bytes.position()) != 0) {
            entries.add((long) bytes.position());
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
        return entries;
    }

    /** What the files below a directory hold. */
    static Map<Path, String> digests(Path directory) throws Exception {
        Map<Path, String> digests = new TreeMap<>();
        for (Path file : Directories.filesBelow(directory)) {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file));
            digests.put(file, HexFormat.of().formatHex(digest));
        }
        return digests;
    }
}

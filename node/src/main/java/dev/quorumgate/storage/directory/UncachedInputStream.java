package dev.quorumgate.storage.directory;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.Optional;

/**
 * Reads a file from the disk with direct I/O. The page cache hides damage on the disk until the next reboot, so data
 * must be verified this way before an older copy is deleted. Not thread-safe.
 */
public final class UncachedInputStream extends InputStream {
    private static final int CHUNK_BYTES_MIN = 256 << 10;

    /** Reused, because only a garbage collection frees native memory. Holds no data between two calls. */
    private static final ThreadLocal<ByteBuffer> NATIVE_BUFFER = ThreadLocal.withInitial(() -> ByteBuffer.allocate(0));

    private final FileChannel channel;
    private final int chunkBytes;
    private ByteBuffer chunk = ByteBuffer.allocate(0);

    private UncachedInputStream(FileChannel channel, int chunkBytes) {
        this.channel = channel;
        this.chunkBytes = chunkBytes;
    }

    /** Opens a file for direct reads, or for ordinary reads if its file system has no direct I/O. */
    public static InputStream open(Path file) throws IOException {
        Optional<InputStream> direct = tryOpen(file);
        return direct.isPresent() ? direct.get() : Files.newInputStream(file);
    }

    /** Returns whether the file exists and can be read with direct I/O. */
    public static boolean isSupported(Path file) throws IOException {
        Optional<InputStream> direct = tryOpen(file);
        if (direct.isPresent()) {
            direct.get().close();
        }
        return direct.isPresent();
    }

    private static Optional<InputStream> tryOpen(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            return Optional.empty();
        }
        UncachedInputStream in;
        try {
            long blockBytes = Files.getFileStore(file).getBlockSize();
            int chunkBytes = Integer.highestOneBit(Math.toIntExact(Math.max(CHUNK_BYTES_MIN, blockBytes)));
            in = new UncachedInputStream(FileChannel.open(file, StandardOpenOption.READ, directOption()), chunkBytes);
        } catch (IOException | UnsupportedOperationException | ReflectiveOperationException e) {
            return Optional.empty(); // an ordinary read reports any problem that is not specific to direct I/O
        }
        try {
            in.hasData(); // some file systems accept the option, but reject the reads
            return Optional.of(in);
        } catch (IOException e) {
            in.close();
            if (String.valueOf(e.getMessage()).contains("Input/output error")) {
                throw e; // a bad sector, which the page cache would hide
            }
            return Optional.empty();
        }
    }

    /** Uses reflection, because newer compilers warn about this class, and the warning cannot be suppressed. */
    private static OpenOption directOption() throws ReflectiveOperationException {
        return (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                .getField("DIRECT")
                .get(null);
    }

    @Override
    public int read() throws IOException {
        return hasData() ? Byte.toUnsignedInt(chunk.get()) : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, target.length);
        if (length > 0 && !hasData()) {
            return -1;
        }
        int count = Math.min(length, chunk.remaining());
        chunk.get(target, offset, count);
        return count;
    }

    /** Reads the next chunk if necessary, and returns false at the end of the file. */
    private boolean hasData() throws IOException {
        // The end of the file is rarely aligned, and a direct read at such a position fails.
        if (!chunk.hasRemaining() && channel.position() < channel.size()) {
            ByteBuffer aligned = alignedBuffer();
            channel.read(aligned);
            chunk = ByteBuffer.allocate(aligned.position()).put(aligned.flip()).flip();
        }
        return chunk.hasRemaining();
    }

    /** Returns a buffer whose address and size are multiples of the block size, as direct I/O requires. */
    private ByteBuffer alignedBuffer() {
        if (NATIVE_BUFFER.get().capacity() < 2 * chunkBytes) {
            NATIVE_BUFFER.set(ByteBuffer.allocateDirect(2 * chunkBytes));
        }
        return NATIVE_BUFFER.get().alignedSlice(chunkBytes).limit(chunkBytes);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}

package dev.quorumgate.admin.service.base;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.quorumgate.common.grpc.FlowControlledStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.function.Function;

/**
 * An output stream that sends its bytes in chunks, as the responses of a streaming RPC. Writes block while the receiver
 * is not ready.
 */
public final class ChunkedOutputStream<A> extends OutputStream {
    public static final int CHUNK_BYTES = 256 << 10;

    private final FlowControlledStream<A> out;
    private final Function<ByteString, A> toMessage;
    private byte[] chunk = new byte[CHUNK_BYTES];
    private int chunkLength;

    public ChunkedOutputStream(FlowControlledStream<A> out, Function<ByteString, A> toMessage) {
        this.toMessage = toMessage;
        this.out = out;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        int position = offset;
        int end = offset + length;
        while (position < end) {
            int copied = Math.min(end - position, CHUNK_BYTES - chunkLength);
            System.arraycopy(bytes, position, chunk, chunkLength, copied);
            chunkLength += copied;
            position += copied;
            if (chunkLength == CHUNK_BYTES) {
                flush();
            }
        }
    }

    @Override
    public void flush() throws IOException {
        if (chunkLength == 0) {
            return;
        }
        try {
            out.send(toMessage.apply(UnsafeByteOperations.unsafeWrap(chunk, 0, chunkLength)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("this node is stopping");
        }
        chunk = new byte[CHUNK_BYTES];
        chunkLength = 0;
    }
}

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
    public static final int PART_BYTES = 256 << 10;

    private final FlowControlledStream<A> out;
    private final Function<ByteString, A> message;
    private byte[] part = new byte[PART_BYTES];
    private int filled;

    public ChunkedOutputStream(FlowControlledStream<A> out, Function<ByteString, A> message) {
        this.message = message;
        this.out = out;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        int next = from;
        int end = from + length;
        while (next < end) {
            int taken = Math.min(end - next, PART_BYTES - filled);
            System.arraycopy(bytes, next, part, filled, taken);
            filled += taken;
            next += taken;
            if (filled == PART_BYTES) {
                flush();
            }
        }
    }

    @Override
    public void flush() throws IOException {
        if (filled == 0) {
            return;
        }
        try {
            out.send(message.apply(UnsafeByteOperations.unsafeWrap(part, 0, filled)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("this node is stopping");
        }
        part = new byte[PART_BYTES];
        filled = 0;
    }
}

package dev.quorumgate.gateway.push;

import dev.quorumgate.metrics.format.ByteBuilder;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A request body, which may not have been received yet.
 *
 * @param encoding the compression, as in {@code Content-Encoding}, or empty for none
 * @param reader reads the body; called only after the client's push permission has been checked
 */
public record RawBody(String encoding, Supplier<CompletableFuture<ByteBuilder>> reader) {
    /** Creates an uncompressed body from bytes that have already been received. */
    public static RawBody of(ByteBuffer bytes) {
        ByteBuilder copy = new ByteBuilder(bytes.remaining());
        copy.append(bytes);
        return new RawBody("", () -> CompletableFuture.completedFuture(copy));
    }
}

package dev.quorumgate.gateway.push;

import dev.quorumgate.metrics.format.ByteBuilder;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The body of a request, which may not have arrived yet.
 *
 * @param encoding its compression, as in {@code Content-Encoding}; empty for none
 * @param read reads it. Only a client with the right to push gets that far
 */
public record RawBody(String encoding, Supplier<CompletableFuture<ByteBuilder>> read) {
    /** A body that has arrived, and is not compressed. */
    public static RawBody of(ByteBuffer bytes) {
        ByteBuilder all = new ByteBuilder(bytes.remaining());
        all.append(bytes);
        return new RawBody("", () -> CompletableFuture.completedFuture(all));
    }
}

package dev.quorumgate.http.push;

import dev.quorumgate.common.text.Sha256;
import dev.quorumgate.http.server.Exchange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;

/** The header by which a client marks the retries of a push. */
final class IdempotencyKeyHeader {
    private IdempotencyKeyHeader() {}

    /** Returns a hash, so that keys of any length take the same room. */
    static Optional<UUID> of(Exchange exchange) {
        String key = exchange.header("Idempotency-Key");
        if (key.isEmpty()) {
            return Optional.empty();
        }
        ByteBuffer hash = ByteBuffer.wrap(Sha256.of(key.getBytes(StandardCharsets.UTF_8)));
        return Optional.of(new UUID(hash.getLong(), hash.getLong()));
    }
}

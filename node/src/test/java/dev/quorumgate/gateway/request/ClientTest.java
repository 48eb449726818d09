package dev.quorumgate.gateway.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import org.junit.jupiter.api.Test;

class ClientTest {
    /** The hash is stored, so a retry must find it after an upgrade. */
    @Test
    void idempotencyKeyHashIsFirstHalfOfSha256() {
        assertThat(Client.hashIdempotencyKey("abc")).contains(UUID.fromString("ba7816bf-8f01-cfea-4141-40de5dae2223"));
    }
}

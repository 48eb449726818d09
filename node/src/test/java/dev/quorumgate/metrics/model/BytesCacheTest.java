package dev.quorumgate.metrics.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BytesCacheTest {
    private final BytesCache<Integer> cache = new BytesCache<>();

    @Test
    void findsKeyByContentAfterSourceArrayChanges() {
        byte[] body = "..key..".getBytes(UTF_8);
        cache.put(body, 2, 5, 1);
        body[3] = 'x';

        assertThat(cache.get("key".getBytes(UTF_8), 0, 3)).isEqualTo(1);
        assertThat(cache.get(body, 2, 5)).isNull();
    }

    @Test
    void neverReturnsValueOfDifferentKey() {
        int count = 20_000;
        for (int i = 0; i < count; i++) {
            byte[] key = ("key" + i).getBytes(UTF_8);
            cache.put(key, 0, key.length, i);
        }
        int kept = 0;
        for (int i = 0; i < count; i++) {
            byte[] key = ("key" + i).getBytes(UTF_8);
            Integer value = cache.get(key, 0, key.length);
            if (value != null) {
                assertThat(value).isEqualTo(i);
                kept++;
            }
        }

        assertThat(kept).isBetween(2000, 2048);
    }

    @Test
    void doesNotCacheLongKeys() {
        byte[] key = new byte[513];
        cache.put(key, 0, key.length, 1);

        assertThat(cache.get(key, 0, key.length)).isNull();
    }
}

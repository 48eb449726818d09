package dev.quorumgate.differential.random;

import java.util.List;
import java.util.Random;

/** The seeded source of all random choices for one request sequence. */
public final class SeededRandom {
    private final Random random;

    public SeededRandom(long seed) {
        // Scramble the seed, because consecutive seeds would produce similar first values.
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    }

    public boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }

    /** Returns a random integer from 0 (inclusive) to {@code bound} (exclusive). */
    public int nextInt(int bound) {
        return random.nextInt(bound);
    }

    public <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    public String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}

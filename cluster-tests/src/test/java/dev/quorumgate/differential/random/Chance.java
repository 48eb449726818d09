package dev.quorumgate.differential.random;

import java.util.List;
import java.util.Random;

/** Everything random of one sequence, by its seed. */
public final class Chance {
    private final Random random;

    public Chance(long seed) {
        // Seeds in a row would begin alike.
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    }

    public boolean oneIn(int many) {
        return random.nextInt(many) == 0;
    }

    /** From 0 on, below {@code bound}. */
    public int below(int bound) {
        return random.nextInt(bound);
    }

    public <T> T of(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    public String of(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}

package dev.quorumgate.app.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Goal: a heap shrinks after a burst, and at no other time. */
class HeapTrimmerTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "after a burst,                       0,  30,  300,  24, true",
        "while it is being trimmed,           3,  30,  100,  24, true",
        "under load,                          20, 30,  300,  24, false",
        "when it is small,                    0,  30,  50,   24, false",
        "when groups fill it,                 0,  900, 1200, 24, false",
        "at the size that the operator chose, 0,  30,  512, 512, false"
    })
    void onlyAQuietNodeWithALargeHeapTrimsIt(
            String when, long collections, long keptMib, long committedMib, long initialMib, boolean trims) {
        assertThat(new HeapTrimmer(initialMib << 20).trims(collections, keptMib << 20, committedMib << 20))
                .as(when)
                .isEqualTo(trims);
    }

    @Test
    void aHeapThatDoesNotShrinkIsLeftAlone() {
        HeapTrimmer trimmer = new HeapTrimmer(24 << 20);

        assertThat(IntStream.range(0, 10).filter(check -> trimmer.trims(0, 30 << 20, 300 << 20)))
                .containsExactly(0, 1, 2);
        assertThat(trimmer.trims(0, 30 << 20, 200 << 20)).isTrue();
    }

    @Test
    void aHeapThatSeemsFullIsMarkedNowAndThen() {
        HeapTrimmer trimmer = new HeapTrimmer(24 << 20);

        assertThat(IntStream.range(0, 2 * HeapTrimmer.CHECKS_PER_SURVEY)
                        .filter(check -> trimmer.trims(0, 900 << 20, 1000 << 20)))
                .hasSize(2);
    }
}

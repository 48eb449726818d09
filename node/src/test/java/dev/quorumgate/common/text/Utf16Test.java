package dev.quorumgate.common.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricType;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that lone surrogates are rejected, so that names that differ in memory cannot become equal when encoded for
 * the Raft log.
 */
class Utf16Test {
    @ParameterizedTest
    @ValueSource(strings = {"\uD800", "\uDFFF", "a\uD83D", "\uDE00\uD83D", "\uD83D\uD83D\uDE00", "\uD83D\uDE00\uDE00"})
    void detectsLoneSurrogates(String text) {
        assertThat(Utf16.isWellFormed(text)).isFalse();
        assertThatThrownBy(() -> new Label(text, "")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Label("a", text)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> FamilyMetadata.of(text, MetricType.GAUGE))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new FamilyMetadata("m", MetricType.GAUGE, Optional.of(text), Optional.empty()))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void acceptsSurrogatePairs() {
        assertThat(List.of("", "a", "\uD83D\uDE00", "\uE000\uFFFF\uD83D\uDE00\uD83D\uDE00z"))
                .allMatch(Utf16::isWellFormed);
    }
}

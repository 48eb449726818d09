package dev.quorumgate.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LossWindowTest {
    private final LossWindow window = new LossWindow();

    @Test
    void aCutIsNoLossyLink() {
        add("...." + "x".repeat(100));
        assertThat(window.isCut()).isTrue();

        add(".");
        assertThat(window.isCut()).isFalse();
        assertThat(window.isLossy()).isFalse();
    }

    @Test
    void aLinkIsLossyFromItsFourthGapUntilItHasNone() {
        add("..x....xx..x...");
        assertThat(window.isLossy()).isFalse();
        add("x" + ".".repeat(59));
        assertThat(window.isLossy()).isTrue();
        add(".");
        assertThat(window.isLossy()).isFalse();
    }

    private void add(String handshakes) {
        handshakes.chars().forEach(each -> window.add(each == 'x'));
    }
}

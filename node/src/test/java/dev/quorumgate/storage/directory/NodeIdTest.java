package dev.quorumgate.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.SecureRandom;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeIdTest {
    @Test
    void parsesPlainNameAsIdWithoutSuffix() {
        assertThat(NodeId.of("n2"))
                .isEqualTo(new NodeId("n2", Optional.empty()))
                .hasToString("n2");
    }

    @Test
    void randomIdsAreUniqueAndRoundTrip() {
        SecureRandom random = new SecureRandom();

        NodeId first = NodeId.random("n2", random);
        NodeId second = NodeId.random("n2", random);

        assertThat(first.name()).isEqualTo("n2");
        assertThat(first).isNotEqualTo(second);
        assertThat(NodeId.of(first.toString())).isEqualTo(first);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "~12345678", "n1~", "n1~1234567g", "n1~123456789", "n1~12345678~12345678"})
    void rejectsMalformedIds(String text) {
        assertThatThrownBy(() -> NodeId.of(text)).isInstanceOf(IllegalArgumentException.class);
    }
}

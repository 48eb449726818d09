package dev.quorumgate.clustertests.harness.programs;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

class PrerequisitesTest {
    @Test
    void failedFetchSkipsTest() {
        assertThatThrownBy(() -> Prerequisites.require(false, "no network", Map.of()))
                .isInstanceOf(TestAbortedException.class)
                .hasMessageContaining("no network");
    }

    @Test
    void failedFetchFailsTestInCi() {
        Map<String, String> ci = Map.of("CI", "true");

        assertThatThrownBy(() -> Prerequisites.require(false, "no network", ci))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("no network");
        assertThatCode(() -> Prerequisites.require(true, "", ci)).doesNotThrowAnyException();
    }
}

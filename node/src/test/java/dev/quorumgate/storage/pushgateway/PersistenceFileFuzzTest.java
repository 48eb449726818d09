package dev.quorumgate.storage.pushgateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;

/**
 * Tests that arbitrary input is either rejected with a short message or parsed into groups that can be pushed.
 *
 * <p>{@code JAZZER_FUZZ=1} enables coverage-guided fuzzing. Otherwise only the inputs in
 * {@code PersistenceFileFuzzTestInputs} run.
 */
class PersistenceFileFuzzTest {
    @FuzzTest(maxDuration = "5m")
    void read(byte[] file) {
        try {
            for (PushgatewayGroup group : PersistenceFileTest.read(file)) {
                assertThat(group.key().job()).isNotEmpty();
                assertThat(group.toPushBody().size()).isLessThan(2 * file.length);
            }
        } catch (IOException e) {
            assertThat(e.getMessage()).contains("'f'").hasSizeLessThan(1500);
        }
    }
}

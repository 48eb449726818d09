package dev.quorumgate.storage.pushgateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;

/**
 * Goal: any bytes are refused in a short text, or give groups that can be pushed. Method: coverage-guided fuzzing with {@code JAZZER_FUZZ=1};
 * otherwise only the inputs in {@code PersistenceFileFuzzTestInputs}.
 */
class PersistenceFileFuzzTest {
    @FuzzTest(maxDuration = "5m")
    void read(byte[] file) {
        try {
            for (PushgatewayGroup group : PersistenceFileTest.read(file)) {
                assertThat(group.key().job()).isNotEmpty();
                assertThat(group.body().size()).isLessThan(2 * file.length);
            }
        } catch (IOException e) {
            assertThat(e.getMessage()).contains("'f'").hasSizeLessThan(1500);
        }
    }
}

package dev.quorumgate.app.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.admin.service.JavaRuntime;
import dev.quorumgate.http.TestServer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WarmUpTest {
    private static final JavaRuntime WITHOUT_LAUNCHER = new JavaRuntime("17", "", "", false);
    private static final Duration UNLIMITED = Duration.ofHours(1);

    private TestServer node;
    private WarmUpWorkload workload;

    @BeforeEach
    void start() throws Exception {
        node = TestServer.builder().start();
        workload = new WarmUpWorkload(node.services);
    }

    @AfterEach
    void stop() throws Exception {
        workload.close();
        node.close();
    }

    @Test
    void storesEachKindOfRequestApartFromNodeStateAndMetrics() throws Exception {
        assertThat(newWarmUp(() -> false).runWhileIdle(workload, 12, UNLIMITED)).isEqualTo(12);

        assertThat(workload.view().byKey().size()).isGreaterThan(WarmUpWorkload.GROUPS);
        assertThat(workload.view().byName().get("step_seconds")).isNotNull();
        assertThat(workload.view().byName().get("rows")).isNotNull();
        assertThat(workload.view().byName().get("rows_total")).isNotNull();
        assertThat(node.log.commands()).isEmpty();
        assertThat(node.get("/metrics").text()).doesNotContain("warm-up", "handler=\"push\"", "handler=\"ping\"");
    }

    @Test
    void pausesWhileNodeServesRequests() throws Exception {
        assertThat(newWarmUp(() -> true).runWhileIdle(workload, 1, Duration.ofMillis(100)))
                .isZero();
    }

    @Test
    void pausesWhileNodeAppliesCommands() throws Exception {
        assertThat(newWarmUp(() -> push(WarmUp.IDLE_COMMANDS_MAX + 1))
                        .runWhileIdle(workload, 1, Duration.ofMillis(100)))
                .isZero();
    }

    @Test
    void endsOnceRealCommandsHaveReplacedItsRounds() throws Exception {
        WarmUp warmUp = newWarmUp(() -> push(WarmUp.COMMANDS_PER_ROUND));
        warmUp.prepareForReadiness();

        assertThat(warmUp.runWhileIdle(workload, 1, UNLIMITED)).isZero();
    }

    @Test
    void doesNotCountCommandsBeforeReadiness() throws Exception {
        AtomicInteger loaded = new AtomicInteger(WarmUp.COMMANDS_PER_ROUND);

        assertThat(newWarmUp(() -> push(loaded.getAndSet(0))).runWhileIdle(workload, 1, UNLIMITED))
                .isOne();
    }

    @Test
    void continuesUnderLightLoad() throws Exception {
        assertThat(newWarmUp(() -> push(1)).runWhileIdle(workload, 3, Duration.ofMinutes(1)))
                .isEqualTo(3);
    }

    @Test
    void endsWhenNodeStops() throws Exception {
        WarmUp warmUp = newWarmUp(() -> false);
        warmUp.close();

        assertThat(warmUp.runWhileIdle(workload, 1, UNLIMITED)).isZero();
    }

    /** Sends pings, and returns false, because they have ended. */
    private boolean push(int count) {
        try {
            for (int i = 0; i < count; i++) {
                assertThat(node.get("/ping/job/real/0").status()).isEqualTo(200);
            }
            return false;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private WarmUp newWarmUp(BooleanSupplier isServingRequests) {
        return new WarmUp(node.services, WITHOUT_LAUNCHER, isServingRequests);
    }
}

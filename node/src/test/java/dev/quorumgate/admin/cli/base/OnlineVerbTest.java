package dev.quorumgate.admin.cli.base;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import org.junit.jupiter.api.Test;

class OnlineVerbTest {
    @Test
    void theOutcomeIsUnknownAfterATimeoutOrALostConnection() {
        assertThat(OnlineVerb.isOutcomeUnknown(Status.DEADLINE_EXCEEDED.asRuntimeException()))
                .isTrue();
        assertThat(OnlineVerb.isOutcomeUnknown(Status.UNAVAILABLE.asRuntimeException()))
                .isTrue();
        assertThat(OnlineVerb.isOutcomeUnknown(Status.PERMISSION_DENIED.asRuntimeException()))
                .isFalse();
    }
}

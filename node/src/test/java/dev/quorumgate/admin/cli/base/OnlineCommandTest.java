package dev.quorumgate.admin.cli.base;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import org.junit.jupiter.api.Test;

class OnlineCommandTest {
    @Test
    void outcomeIsUnknownAfterTimeoutOrLostConnection() {
        assertThat(OnlineCommand.isOutcomeUnknown(Status.DEADLINE_EXCEEDED.asRuntimeException()))
                .isTrue();
        assertThat(OnlineCommand.isOutcomeUnknown(Status.UNAVAILABLE.asRuntimeException()))
                .isTrue();
        assertThat(OnlineCommand.isOutcomeUnknown(Status.PERMISSION_DENIED.asRuntimeException()))
                .isFalse();
    }
}

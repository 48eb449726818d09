package dev.quorumgate.admin.service.members;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.admin.service.UnchangingMembership;
import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.proto.admin.MemberAddress;
import io.grpc.Context;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Goal: a command that the operator has interrupted does not change the membership later. */
class JoiningNodeFinderTest {
    private static final MemberAddress N4 = MemberAddress.newBuilder()
            .setName("n4")
            .setRaftAddress("h4:9191")
            .setAdminAddress("h4:9192")
            .build();

    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stopScheduler() {
        scheduler.shutdownNow();
    }

    @Test
    void stopsWaitingWhenCallerDisconnects() {
        JoinCommandLine joinCommand = new JoinCommandLine(new Member("n1", "host1", 9191, 9192), List.of());
        JoiningNodeFinder finder = new JoiningNodeFinder(new UnchangingMembership(), joinCommand, node -> "");
        Context.CancellableContext call = Context.current().withDeadlineAfter(1, TimeUnit.HOURS, scheduler);
        call.cancel(null);

        assertThatThrownBy(() -> call.call(() ->
                        finder.awaitNode(N4, TimeUnit.HOURS.toMillis(1), CallDeadline.ofCurrentCall(), List.of())))
                .isInstanceOf(CancellationException.class)
                .hasMessageContaining("nothing was changed");
    }
}

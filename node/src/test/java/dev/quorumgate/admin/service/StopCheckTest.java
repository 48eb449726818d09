package dev.quorumgate.admin.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.proto.admin.SetDrainedReply;
import dev.quorumgate.proto.admin.SetDrainedReply.Stop;
import io.grpc.Context;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Goal: a node is stopped when that costs nobody the majority, and is kept from its stop for no other reason. */
class StopCheckTest {
    private final FakeCluster cluster = new FakeCluster();
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stopClock() {
        clock.shutdownNow();
    }

    /** The node that is to be stopped is n1, and drained. */
    @ParameterizedTest
    @CsvSource({
        "3, '',    '',       SAFE",
        "3, n2,    '',       COSTS_MAJORITY",
        "3, '',    n2,       SAFE",
        "3, '',    'n2 n3',  SAFE",
        "3, n2,    n3,       COSTS_NOTHING",
        "3, n2 n3, '',       COSTS_NOTHING",
        "5, n2,    '',       SAFE",
        "5, n2,    n3,       SAFE",
        "5, n2 n3, n4,       COSTS_MAJORITY",
        "1, '',    '',       SAFE",
    })
    void waitsOnlyForThoseWhoStay(int voters, String silent, String drained, Stop expected) throws Exception {
        for (int i = 1; i <= voters; i++) {
            cluster.held.put("n" + i, List.of());
        }
        cluster.silent.addAll(names(silent));
        cluster.drained.addAll(names("n1 " + drained));

        SetDrainedReply reply = judge();

        assertThat(reply.getStop()).isEqualTo(expected);
        assertThat(reply.getAwayList()).containsExactlyInAnyOrderElementsOf(names((silent + " " + drained).strip()));
    }

    /** Each of two that are to be stopped would wait for the other one for ever. */
    @Test
    void asksInTheOrderOfNames() throws Exception {
        for (String name : List.of("n0", "n1", "n2")) {
            cluster.held.put(name, List.of());
        }
        cluster.drained.addAll(List.of("n0", "n1"));

        assertThat(judge().getStop()).isEqualTo(Stop.COSTS_MAJORITY);
    }

    private SetDrainedReply judge() throws Exception {
        SetDrainedReply.Builder reply = SetDrainedReply.newBuilder();
        Context.current().withDeadlineAfter(10, TimeUnit.SECONDS, clock).call(() -> {
            new StopCheck(cluster).run(reply, CallDeadline.ofCall());
            return reply;
        });
        return reply.build();
    }

    private static List<String> names(String text) {
        return Arrays.stream(text.split(" ")).filter(name -> !name.isEmpty()).toList();
    }
}

package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.machine.NamespaceNetwork;
import dev.quorumgate.clustertests.harness.machine.NamespaceNetwork.Flow;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Delays messages between the members by about an election timeout, and loses none. Each direction of each connection
 * is delayed independently. Entries, heartbeats, votes and their responses thus overtake each other, and arrive in the
 * middle of the elections that the delays cause.
 */
final class MessageDelays {
    private static final int ROUNDS = 6;

    /** The election timeout of a test cluster. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    /** The held flows are released in this many steps, after 0.5 to 1.5 election timeouts. */
    private static final int STEPS = 5;

    private MessageDelays() {}

    /** Delays messages for several rounds, and returns when no flow is held any more. */
    static void run(NamespaceNetwork network, long seed) throws IOException, InterruptedException {
        Random random = new Random(seed);
        for (int round = 0; round < ROUNDS; round++) {
            List<Flow> flows = new ArrayList<>(network.listPeerFlows());
            assertThat(flows).as("flows between the members").isNotEmpty();
            Collections.shuffle(flows, random);
            // An election needs several delays at once, so at least half of the flows are held.
            List<Flow> held = flows.subList(random.nextInt(flows.size() / 2 + 1), flows.size());
            network.hold(held);
            Instant next = Instant.now().plus(ELECTION_TIMEOUT.dividedBy(2));
            for (List<Flow> step : Lists.partition(held, held.size() / STEPS + 1)) {
                Await.until(next);
                network.release(step);
                next = next.plus(ELECTION_TIMEOUT.dividedBy(STEPS - 1));
            }
            Await.until(next.plus(ELECTION_TIMEOUT)); // for the last retransmissions
        }
    }
}

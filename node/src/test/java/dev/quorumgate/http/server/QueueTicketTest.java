package dev.quorumgate.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.Seeds;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.request.RequestException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Goal: no order of events loses a queued request or leaks queue capacity.
 *
 * <p>Method: one thread runs the steps of many requests in a seeded random order.
 */
class QueueTicketTest {
    private static final int REQUESTS = 30;
    private static final int[] BODY_BYTES = {
        0, 100, RequestBodies.TINY_BODY_BYTES_MAX, RequestBodies.TINY_BODY_BYTES_MAX + 1, 60_000, 1 << 20
    };

    @Test
    void everyRequestCompletesOnceWithoutLeakingCapacity() {
        for (int seed = 0; seed < Seeds.count(200, 5000); seed++) {
            new Simulation(seed).run();
        }
    }

    private static final class Simulation {
        private final int seed;
        private final Random random;
        private final PushQueue queue;
        private final BodyMemoryBudget memory = new BodyMemoryBudget(1L << 30, RequestBodies.MinDataRate.DEFAULT);
        private final List<Runnable> steps = new ArrayList<>();
        private final List<QueuedRequest> completed = new ArrayList<>();

        Simulation(int seed) {
            this.seed = seed;
            this.random = new Random(seed);
            this.queue = new PushQueue(1 + random.nextInt(100_000), 1 + random.nextInt(REQUESTS));
        }

        void run() {
            List<QueuedRequest> tickets = Stream.generate(() -> queue.newTicket(memory.newReservation(), steps::add))
                    .limit(REQUESTS)
                    .toList();
            tickets.forEach(ticket -> schedule(ticket, () -> enqueue(ticket)));

            while (!steps.isEmpty()) {
                steps.remove(random.nextInt(steps.size())).run();
                assertCountersMatch(tickets);
            }

            assertThat(completed).as("seed %d", seed).containsExactlyInAnyOrderElementsOf(tickets);
            assertThat(queue.isIdle()).as("seed %d", seed).isTrue();
            assertThat(memory.usedBytes()).as("seed %d", seed).isZero();
        }

        private void assertCountersMatch(List<QueuedRequest> tickets) {
            long waiting = tickets.stream()
                    .filter(ticket -> ticket.state().isWaiting())
                    .count();
            long usedBytes = tickets.stream()
                    .filter(ticket -> ticket.state() == QueuedRequest.State.RUNNING)
                    .mapToLong(QueuedRequest::estimatedBytes)
                    .sum();
            assertThat(queue.waitingCount()).as("seed %d", seed).isEqualTo(waiting);
            assertThat(queue.usedBytes()).as("seed %d", seed).isEqualTo(usedBytes);
        }

        private void enqueue(QueuedRequest ticket) {
            CompletableFuture<Boolean> isAdmitted = new CompletableFuture<>();
            ticket.enqueue(isAdmitted, () -> reserveBodyMemory(ticket), () -> handle(ticket));
            schedule(ticket, () -> isAdmitted.complete(!oneIn(8)));
        }

        private CompletableFuture<Boolean> reserveBodyMemory(QueuedRequest ticket) {
            CompletableFuture<Integer> announced = new CompletableFuture<>();
            if (oneIn(2)) {
                ticket.markEvictableUntil(announced);
            }
            schedule(ticket, () -> announced.complete(randomBodySize()));
            return announced.thenCompose(length -> {
                ticket.declareBody(length, oneIn(4));
                ticket.reserveBuffer(Math.min(length, ServerLimits.STREAM_WINDOW_BYTES));
                return ticket.bodyReservation().growTo(length, length).thenApply(granted -> !oneIn(8));
            });
        }

        private void handle(QueuedRequest ticket) {
            try {
                ticket.throwIfRejected();
            } catch (RequestException full) {
                complete(ticket);
                return;
            }
            if (oneIn(2)) {
                ticket.yieldPermit();
            }
            schedule(
                    ticket,
                    () -> Futures.whenDone(ticket.resume(randomBodySize()), (permit, failure) -> complete(ticket)));
        }

        private void complete(QueuedRequest ticket) {
            completed.add(ticket);
            steps.add(ticket::close);
        }

        /**
         * Schedules a step, and sometimes also a racing close of the ticket, because a client may disconnect at any
         * time.
         */
        private void schedule(QueuedRequest ticket, Runnable step) {
            steps.add(step);
            if (oneIn(10)) {
                steps.add(ticket::close);
            }
        }

        private int randomBodySize() {
            return BODY_BYTES[random.nextInt(BODY_BYTES.length)];
        }

        private boolean oneIn(int cases) {
            return random.nextInt(cases) == 0;
        }
    }
}

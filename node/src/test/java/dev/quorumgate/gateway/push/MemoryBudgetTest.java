package dev.quorumgate.gateway.push;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.gateway.request.RequestException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
    private final MemoryBudget budget = new MemoryBudget(100, 200);

    @Test
    void isSharedByAllConnections() {
        try (MemoryBudget.Lease first = budget.newLease();
                MemoryBudget.Lease second = budget.newLease()) {
            first.acquire(60);
            second.acquire(40);

            assertThatThrownBy(() -> first.acquire(1))
                    .hasMessage("other requests are using 40 bytes of memory for their bodies; try again soon");
            assertThatThrownBy(() -> second.acquire(1))
                    .hasMessage("other requests are using 60 bytes of memory for their bodies; try again soon");
        }
    }

    @Test
    void loneRequestBorrowsOnlyFreeHeap() {
        budget.limitBorrowing(() -> 150);
        try (MemoryBudget.Lease lease = budget.newLease()) {
            lease.acquire(150);

            assertThatThrownBy(() -> lease.acquire(1))
                    .hasMessageContaining("the 150 bytes of memory that the stored data leaves free");
        }
    }

    @Test
    void rejectedReservationHoldsNoMemory() {
        try (MemoryBudget.Lease first = budget.newLease();
                MemoryBudget.Lease second = budget.newLease()) {
            first.acquire(60);
            assertThatThrownBy(() -> second.acquire(41)).isInstanceOf(RequestException.class);

            assertThatCode(() -> second.acquire(40)).doesNotThrowAnyException();
        }
    }

    @Test
    void closingReservationReleasesMemory() {
        try (MemoryBudget.Lease first = budget.newLease()) {
            first.acquire(30);
            first.acquire(30);
        }
        try (MemoryBudget.Lease second = budget.newLease();
                MemoryBudget.Lease third = budget.newLease()) {
            second.acquire(50);

            assertThatCode(() -> third.acquire(50)).doesNotThrowAnyException();
        }
    }

    @Test
    void singleRequestMayUseTwiceTheBudget() {
        try (MemoryBudget.Lease large = budget.newLease();
                MemoryBudget.Lease small = budget.newLease()) {
            large.acquire(90);
            large.acquire(110);

            assertThatThrownBy(() -> large.acquire(1))
                    .isInstanceOf(RequestException.class)
                    .hasMessageStartingWith(
                            "the request may need more than the 200 bytes of memory that this node allows per request; push less");
            assertThatThrownBy(() -> small.acquire(2)).isInstanceOf(RequestException.class);
        }
        try (MemoryBudget.Lease next = budget.newLease()) {
            assertThatCode(() -> next.acquire(200)).doesNotThrowAnyException();
        }
    }

    @Test
    void reservesMemoryForSmallRequests() {
        MemoryBudget largeBudget = new MemoryBudget(1000, 2000);
        try (MemoryBudget.Lease large = largeBudget.newLease()) {
            large.acquire(2000);
            try (MemoryBudget.Lease small = largeBudget.newLease();
                    MemoryBudget.Lease growing = largeBudget.newLease()) {
                small.acquire(10);
                small.acquire(5);
                growing.acquire(15);

                assertThatThrownBy(() -> growing.acquire(1)).isInstanceOf(RequestException.class);
            }
            assertThatCode(() -> holdSmallReservations(largeBudget, 8)).doesNotThrowAnyException();
            assertThatThrownBy(() -> holdSmallReservations(largeBudget, 9)).isInstanceOf(RequestException.class);
        }
    }

    @Test
    void grantsWaitingRequestsInFifoOrder() {
        try (MemoryBudget.Lease third = budget.newLease();
                MemoryBudget.Lease second = budget.newLease()) {
            MemoryBudget.Lease first = budget.newLease();
            first.acquire(60);
            CompletableFuture<Void> large = second.reserve(150, 5, Runnable::run);
            CompletableFuture<Void> fitting = third.reserve(20, 5, Runnable::run);
            assertThat(large).isNotDone();
            assertThat(fitting).isNotDone();

            first.close();
            assertThat(large).isCompleted();
            assertThat(fitting).isNotDone();
        }
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void rejectsWhenWaitingRequestsHoldTooMuchMemory() {
        budget.newLease().acquire(100);

        assertThat(budget.newLease().reserve(50, 201, Runnable::run)).isNotDone();
        assertThat(budget.newLease().reserve(50, 1, Runnable::run)).isCompletedExceptionally();
    }

    private static void holdSmallReservations(MemoryBudget budget, int count) {
        if (count > 0) {
            try (MemoryBudget.Lease reservation = budget.newLease()) {
                reservation.acquire(15);
                holdSmallReservations(budget, count - 1);
            }
        }
    }
}

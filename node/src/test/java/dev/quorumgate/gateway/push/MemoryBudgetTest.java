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
        try (MemoryBudget.Share one = budget.share();
                MemoryBudget.Share two = budget.share()) {
            one.take(60);
            two.take(40);

            assertThatThrownBy(() -> one.take(1))
                    .hasMessage("other requests are using 40 bytes of memory for their bodies; try again soon");
            assertThatThrownBy(() -> two.take(1))
                    .hasMessage("other requests are using 60 bytes of memory for their bodies; try again soon");
        }
    }

    @Test
    void keepsNoMemoryWhenItRefuses() {
        try (MemoryBudget.Share one = budget.share();
                MemoryBudget.Share two = budget.share()) {
            one.take(60);
            assertThatThrownBy(() -> two.take(41)).isInstanceOf(RequestException.class);

            assertThatCode(() -> two.take(40)).doesNotThrowAnyException();
        }
    }

    @Test
    void isAvailableAgainAfterAReservationEnds() {
        try (MemoryBudget.Share one = budget.share()) {
            one.take(30);
            one.take(30);
        }
        try (MemoryBudget.Share two = budget.share();
                MemoryBudget.Share three = budget.share()) {
            two.take(50);

            assertThatCode(() -> three.take(50)).doesNotThrowAnyException();
        }
    }

    @Test
    void aSingleRequestMayExceedTheBudgetTwofold() {
        try (MemoryBudget.Share large = budget.share();
                MemoryBudget.Share small = budget.share()) {
            large.take(90);
            large.take(110);

            assertThatThrownBy(() -> large.take(1))
                    .isInstanceOf(RequestException.class)
                    .hasMessageStartingWith(
                            "the request may need 201 bytes of memory, and this node allows 200 per request; push less");
            assertThatThrownBy(() -> small.take(2)).isInstanceOf(RequestException.class);
        }
        try (MemoryBudget.Share next = budget.share()) {
            assertThatCode(() -> next.take(200)).doesNotThrowAnyException();
        }
    }

    @Test
    void reservesMemoryForSmallRequests() {
        MemoryBudget thousand = new MemoryBudget(1000, 2000);
        try (MemoryBudget.Share large = thousand.share()) {
            large.take(2000);
            try (MemoryBudget.Share small = thousand.share();
                    MemoryBudget.Share growing = thousand.share()) {
                small.take(10);
                small.take(5);
                growing.take(15);

                assertThatThrownBy(() -> growing.take(1)).isInstanceOf(RequestException.class);
            }
            assertThatCode(() -> takeSeveral(thousand, 8)).doesNotThrowAnyException();
            assertThatThrownBy(() -> takeSeveral(thousand, 9)).isInstanceOf(RequestException.class);
        }
    }

    @Test
    void requestsWaitForMemoryInTheirOrder() {
        try (MemoryBudget.Share third = budget.share();
                MemoryBudget.Share second = budget.share()) {
            MemoryBudget.Share first = budget.share();
            first.take(60);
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
    void refusesWhenThoseThatWaitHoldTooMuch() {
        budget.share().take(100);

        assertThat(budget.share().reserve(50, 201, Runnable::run)).isNotDone();
        assertThat(budget.share().reserve(50, 1, Runnable::run)).isCompletedExceptionally();
    }

    private static void takeSeveral(MemoryBudget budget, int count) {
        if (count > 0) {
            try (MemoryBudget.Share share = budget.share()) {
                share.take(15);
                takeSeveral(budget, count - 1);
            }
        }
    }
}

package dev.quorumgate.common.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BatchingQueueTest {
    private final AtomicInteger wakes = new AtomicInteger();
    private final BatchingQueue<String> inbox = new BatchingQueue<>(wakes::incrementAndGet);

    @Test
    void wakesOnceWhenThereAreEnoughItems() {
        inbox.wakeAt(2);
        inbox.add("a");
        assertThat(wakes).hasValue(0);
        inbox.add("b");
        inbox.add("c");
        assertThat(wakes).hasValue(1);
        inbox.wakeAt(3);
        assertThat(wakes).hasValue(2);
    }

    @Test
    void keepsItsItemsAndRefusesNewOnesWhenClosed() {
        inbox.add("a");
        inbox.close();
        assertThat(inbox.add("b")).isFalse();
        List<String> items = new ArrayList<>();
        inbox.drainTo(items);
        assertThat(items).containsExactly("a");
    }
}

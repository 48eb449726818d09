package dev.quorumgate.common.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BatchingQueueTest {
    private final AtomicInteger wakeups = new AtomicInteger();
    private final BatchingQueue<String> queue = new BatchingQueue<>(wakeups::incrementAndGet);

    @Test
    void wakesConsumerOnceWhenThresholdIsReached() {
        queue.wakeAtSize(2);
        queue.add("a");
        assertThat(wakeups).hasValue(0);
        queue.add("b");
        queue.add("c");
        assertThat(wakeups).hasValue(1);
        queue.wakeAtSize(3);
        assertThat(wakeups).hasValue(2);
    }

    @Test
    void closedQueueKeepsItemsAndRejectsAdditions() {
        queue.add("a");
        queue.close();
        assertThat(queue.add("b")).isFalse();
        List<String> items = new ArrayList<>();
        queue.drainTo(items);
        assertThat(items).containsExactly("a");
    }
}

package dev.quorumgate.cluster.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.Alarm;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/**
 * Checks, with simulated heap usage, that the memory alarm is raised when groups fill the heap, but not when garbage
 * does.
 */
class HeapMonitorTest {
    private int alarms;
    private final AlarmRegistry board = new AlarmRegistry(Clock.systemUTC(), () -> alarms++);
    private long used;
    private long garbage;
    private int collections;
    private long storeSize;
    private long cached;
    private long heldByReads;
    private CompletableFuture<Void> caughtUp = CompletableFuture.completedFuture(null);
    private final List<Long> offered = new ArrayList<>();
    private final HeapMonitor.Reads reads = new HeapMonitor.Reads() {
        @Override
        public void limitGrowth(long room) {
            offered.add(room);
        }

        @Override
        public LongSupplier giveWay() {
            garbage += cached;
            cached = 0;
            return () -> heldByReads;
        }

        @Override
        public CompletableFuture<Void> catchUp() {
            return caughtUp;
        }
    };
    private boolean tablesCanShrink;
    private boolean isTight;
    private long requestBytes;
    private final HeapMonitor.Contents contents = new HeapMonitor.Contents() {
        @Override
        public long storeBytes() {
            return storeSize;
        }

        @Override
        public long requestBytes() {
            return requestBytes;
        }

        @Override
        public boolean tablesCanShrink() {
            return tablesCanShrink;
        }

        @Override
        public void setTight(boolean tight) {
            isTight = tight;
        }

        @Override
        public String describe() {
            return "connections 70 B";
        }

        @Override
        public boolean groupsMatter() {
            return storeSize > 0;
        }
    };
    private final HeapMonitor watch = new HeapMonitor(
            () -> used + garbage + cached + heldByReads, contents, 100, this::collect, reads, "n1", board);

    @Test
    void isRaisedWhenTwoCollectionsFreeNothing() {
        used = 80;
        check(2);
        assertThat(isRaised()).isFalse();

        check(1);

        assertThat(isRaised()).isTrue();
        assertThat(alarms).isOne();
        assertThat(watch.hasRoom()).isFalse();
        assertThat(collections).isEqualTo(2);
    }

    @Test
    void aBurstRaisesNoAlarmUnlessTheHeapIsAboutToOverflow() {
        used = 89;
        requestBytes = 20;
        check(10);
        assertThat(collections).isZero();

        used = 90;
        check(10);
        assertThat(alarms).isPositive();
    }

    @Test
    void groupsThatTheClusterHasDeletedRaiseNoAlarmOnANodeThatCatchesUp() {
        caughtUp = new CompletableFuture<>();
        used = 83;
        check(10);
        garbage = 10;
        check(10);

        used = 20;
        garbage = 63;
        caughtUp.complete(null);
        check(10);

        assertThat(alarms).isZero();
        assertThat(isTight).isFalse();
    }

    @Test
    void isRaisedAsSoonAsANodeWithAFullHeapHasCaughtUp() {
        caughtUp = CompletableFuture.failedFuture(new IllegalStateException("no leader"));
        used = 83;
        check(10);
        assertThat(isRaised()).isFalse();

        caughtUp = CompletableFuture.completedFuture(null);
        check(2);

        assertThat(isRaised()).isTrue();
    }

    @Test
    void aHeapThatIsAboutToOverflowRaisesTheAlarmOnANodeThatCatchesUp() {
        caughtUp = new CompletableFuture<>();
        used = 90;
        storeSize = 70;

        check(3);

        assertThat(isRaised()).isTrue();
    }

    @Test
    void theAlarmOfANodeThatCatchesUpWaitsASecondIfItsStoreHasNotGrown() {
        caughtUp = new CompletableFuture<>();
        used = 90;

        check(5);
        assertThat(isRaised()).isFalse();
        check(1);

        assertThat(isRaised()).isTrue();
    }

    @Test
    void aNodeThatCatchesUpCollectsOnceASecondUnlessItsStoreGrows() {
        caughtUp = new CompletableFuture<>();
        used = 89;
        heldByReads = 2;
        storeSize = 70;
        check(2);
        collections = 0;

        for (long millis = 0; millis < 10_000; millis += watch.periodMillis()) {
            check(1);
        }

        assertThat(collections).isEqualTo(10);
        assertThat(isRaised()).isFalse();

        used = 92;
        storeSize = 73;
        check(2);

        assertThat(isRaised()).isTrue();
    }

    @Test
    void tablesGiveWayBeforeTheAlarm() {
        used = 82;
        tablesCanShrink = true;
        check(10);
        assertThat(isTight).isTrue();

        used = 72;
        garbage = 10;
        tablesCanShrink = false;
        check(10);
        assertThat(alarms).isZero();
        assertThat(isTight).isTrue();

        used = 59;
        check(1);
        assertThat(isTight).isFalse();
    }

    @Test
    void tablesThatDoNotShrinkDelayTheAlarmOnlyBriefly() {
        used = 82;
        tablesCanShrink = true;

        check(30);

        assertThat(isRaised()).isTrue();
    }

    @Test
    void theAlarmSaysWhatHoldsTheHeapAndBlamesNoGroupsWithoutAny() {
        used = 85;

        check(3);

        assertThat(board.all().get(0).detail()).contains("connections 70 B").doesNotContain("delete groups");
    }

    @Test
    void theAlarmShowsHowMuchIsLeftToDelete() {
        used = 85;
        check(12);
        used = 78;

        check(240);

        assertThat(board.all())
                .singleElement()
                .extracting(Alarm::detail)
                .asString()
                .contains("78 ", "until usage is below 75 ");
        assertThat(alarms).isOne();
    }

    @Test
    void garbageRaisesNoAlarmAndIsCollectedRarely() {
        used = 30;
        for (int i = 0; i < 240; i++) {
            garbage = i % 10 == 9 ? 55 : garbage;
            check(1);
        }

        assertThat(isRaised()).isFalse();
        assertThat(collections).isEqualTo(2);
    }

    @Test
    void checksMoreOftenWhenTheHeapIsNearlyFull() {
        used = 30;
        garbage = 55;
        check(2);
        used = 90;

        check(6);

        assertThat(isRaised()).isTrue();
    }

    @Test
    void doesNotWaitForTheNextCollectionWhileTheStoreGrows() {
        used = 70;
        storeSize = 7000;
        garbage = 12;
        check(2);
        used = 80;
        storeSize = 8000;

        check(2);
        assertThat(watch.periodMillis()).isEqualTo(50);
        check(1);

        assertThat(isRaised()).isTrue();
        assertThat(watch.periodMillis()).isEqualTo(250);
    }

    @Test
    void checksLessOftenOnlyWhileMuchOfTheHeapIsFree() {
        HeapMonitor large = new HeapMonitor(() -> used, contents, 1000L << 20, this::collect, reads, "n1", board);
        used = 500L << 20;
        assertThat(large.periodMillis()).isEqualTo(1000);

        used = 600L << 20;
        assertThat(large.periodMillis()).isEqualTo(250);
    }

    @Test
    void waitsHalfAMinuteBetweenCollectionsAlsoWithFewerChecks() {
        HeapMonitor large =
                new HeapMonitor(() -> used + garbage, contents, 1000L << 20, this::collect, reads, "n1", board);
        garbage = 850L << 20;
        large.check();
        for (int second = 0; second < 30; second++) {
            large.check();
        }
        garbage = 850L << 20;
        large.check();

        assertThat(collections).isEqualTo(2);
    }

    /** A large request may briefly occupy half of the heap. */
    @Test
    void aSingleRequestRaisesNoAlarm() {
        used = 85;
        check(2);
        used = 40;
        check(2);

        assertThat(isRaised()).isFalse();
    }

    @Test
    void theCacheGivesWayInsteadOfRaisingTheAlarm() {
        used = 70;
        cached = 12;

        check(10);

        assertThat(isRaised()).isFalse();
        assertThat(cached).isZero();
        assertThat(offered).containsExactly(0L, 5L);
    }

    @Test
    void garbageDoesNotEmptyTheCache() {
        used = 30;
        cached = 12;
        garbage = 45;

        check(10);

        assertThat(cached).isEqualTo(12);
    }

    @Test
    void oldViewsNeitherRaiseTheAlarmNorProlongIt() {
        used = 78;
        heldByReads = 6;
        check(240);
        assertThat(isRaised()).isFalse();

        used = 85;
        check(10);
        assertThat(isRaised()).isTrue();

        used = 72;
        check(20);
        assertThat(isRaised()).isFalse();
    }

    @Test
    void clearsWhenGroupsAreDeleted() {
        used = 85;
        check(3);
        used = 20;
        garbage = 58; // until the next GC
        check(4);

        assertThat(isRaised()).isFalse();
    }

    @Test
    void collectsLessOftenWhileTheAlarmLasts() {
        used = 85;
        check(3 + 240);
        assertThat(collections).isEqualTo(2 + 5);

        used = 79;
        check(240);
        assertThat(isRaised()).isTrue();
        used = 74;
        check(1);
        assertThat(isRaised()).isFalse();
    }

    private void check(int times) {
        for (int i = 0; i < times; i++) {
            watch.check();
        }
    }

    private void collect() {
        garbage = 0;
        collections++;
    }

    private boolean isRaised() {
        return board.has(Alarm.Kind.NOMEMORY, "n1");
    }

    @Test
    void newRequestsDoNotClearTheAlarm() {
        used = 82;
        check(10);

        requestBytes = 20;
        check(10);

        assertThat(board.has(Alarm.Kind.NOMEMORY, "n1")).isTrue();
    }
}

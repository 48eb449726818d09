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
    private int alarmCount;
    private final AlarmRegistry registry = new AlarmRegistry(Clock.systemUTC(), () -> alarmCount++);
    private long used;
    private long garbage;
    private int collections;
    private long storeSize;
    private long cached;
    private long heldByReads;
    private CompletableFuture<Void> caughtUp = CompletableFuture.completedFuture(null);
    private final List<Long> growthLimits = new ArrayList<>();
    private final HeapMonitor.ReadPath reads = new HeapMonitor.ReadPath() {
        @Override
        public void limitCacheGrowth(long headroom) {
            growthLimits.add(headroom);
        }

        @Override
        public LongSupplier releaseMemory() {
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
    private final HeapMonitor.HeapContents contents = new HeapMonitor.HeapContents() {
        @Override
        public long storeBytes() {
            return storeSize;
        }

        @Override
        public long requestBytes() {
            return requestBytes;
        }

        @Override
        public boolean canShrinkTables() {
            return tablesCanShrink;
        }

        @Override
        public void setUnderPressure(boolean tight) {
            isTight = tight;
        }

        @Override
        public String describe() {
            return "connections 70 B";
        }

        @Override
        public boolean isGroupMemorySignificant() {
            return storeSize > 0;
        }
    };
    private final HeapMonitor monitor = new HeapMonitor(
            () -> used + garbage + cached + heldByReads, contents, 100, this::simulateGc, reads, "n1", registry);

    @Test
    void raisesAlarmWhenTwoGcsFreeNothing() {
        used = 80;
        runChecks(2);
        assertThat(isAlarmRaised()).isFalse();

        runChecks(1);

        assertThat(isAlarmRaised()).isTrue();
        assertThat(alarmCount).isOne();
        assertThat(monitor.hasHeadroom()).isFalse();
        assertThat(collections).isEqualTo(2);
    }

    @Test
    void garbageCreatedAfterLastFullGcRaisesNoAlarm() {
        used = 72;
        cached = 10;
        runChecks(2);
        assertThat(collections).isEqualTo(2);

        garbage = 9;
        runChecks(1);

        assertThat(alarmCount).isZero();
    }

    @Test
    void requestBurstRaisesAlarmOnlyIfHeapIsNearlyExhausted() {
        used = 89;
        requestBytes = 20;
        runChecks(10);
        assertThat(collections).isZero();

        used = 90;
        runChecks(10);
        assertThat(alarmCount).isPositive();
    }

    @Test
    void alreadyDeletedGroupsRaiseNoAlarmDuringCatchUp() {
        caughtUp = new CompletableFuture<>();
        used = 83;
        runChecks(10);
        garbage = 10;
        runChecks(10);

        used = 20;
        garbage = 63;
        caughtUp.complete(null);
        runChecks(10);

        assertThat(alarmCount).isZero();
        assertThat(isTight).isFalse();
    }

    @Test
    void raisesAlarmIfHeapIsStillFullAfterCatchUp() {
        caughtUp = CompletableFuture.failedFuture(new IllegalStateException("no leader"));
        used = 83;
        runChecks(10);
        assertThat(isAlarmRaised()).isFalse();

        caughtUp = CompletableFuture.completedFuture(null);
        runChecks(2);

        assertThat(isAlarmRaised()).isTrue();
    }

    @Test
    void nearlyExhaustedHeapRaisesAlarmDuringCatchUp() {
        caughtUp = new CompletableFuture<>();
        used = 90;
        storeSize = 70;

        runChecks(3);

        assertThat(isAlarmRaised()).isTrue();
    }

    @Test
    void delaysAlarmDuringCatchUpIfStoreHasNotGrown() {
        caughtUp = new CompletableFuture<>();
        used = 90;

        runChecks(5);
        assertThat(isAlarmRaised()).isFalse();
        runChecks(1);

        assertThat(isAlarmRaised()).isTrue();
    }

    @Test
    void runsGcOncePerSecondDuringCatchUpUnlessStoreGrows() {
        caughtUp = new CompletableFuture<>();
        used = 89;
        heldByReads = 2;
        storeSize = 70;
        runChecks(2);
        collections = 0;

        for (long millis = 0; millis < 10_000; millis += monitor.periodMillis()) {
            runChecks(1);
        }

        assertThat(collections).isEqualTo(10);
        assertThat(isAlarmRaised()).isFalse();

        used = 92;
        storeSize = 73;
        runChecks(2);

        assertThat(isAlarmRaised()).isTrue();
    }

    @Test
    void shrinksTableQuotasBeforeRaisingAlarm() {
        used = 82;
        tablesCanShrink = true;
        runChecks(10);
        assertThat(isTight).isTrue();

        used = 72;
        garbage = 10;
        tablesCanShrink = false;
        runChecks(10);
        assertThat(alarmCount).isZero();
        assertThat(isTight).isTrue();

        used = 59;
        runChecks(1);
        assertThat(isTight).isFalse();
    }

    @Test
    void raisesAlarmIfTablesDoNotShrinkInTime() {
        used = 82;
        tablesCanShrink = true;

        runChecks(30);

        assertThat(isAlarmRaised()).isTrue();
    }

    @Test
    void alarmListsHeapUsageWithoutDeletionHintIfStoreIsEmpty() {
        used = 85;

        runChecks(3);

        assertThat(registry.activeAlarms().get(0).detail())
                .contains("connections 70 B")
                .doesNotContain("delete groups");
    }

    @Test
    void alarmShowsCurrentAndTargetUsage() {
        used = 85;
        runChecks(12);
        used = 78;

        runChecks(240);

        assertThat(registry.activeAlarms())
                .singleElement()
                .extracting(Alarm::detail)
                .asString()
                .contains("78 ", "until usage is below 75 ");
        assertThat(alarmCount).isOne();
    }

    @Test
    void garbageRaisesNoAlarmAndRarelyTriggersGc() {
        used = 30;
        for (int i = 0; i < 240; i++) {
            garbage = i % 10 == 9 ? 55 : garbage;
            runChecks(1);
        }

        assertThat(isAlarmRaised()).isFalse();
        assertThat(collections).isEqualTo(2);
    }

    @Test
    void checksMoreOftenWhenTheHeapIsNearlyFull() {
        used = 30;
        garbage = 55;
        runChecks(2);
        used = 90;

        runChecks(6);

        assertThat(isAlarmRaised()).isTrue();
    }

    @Test
    void skipsGcBackoffWhileStoreGrows() {
        used = 70;
        storeSize = 7000;
        garbage = 12;
        runChecks(2);
        used = 80;
        storeSize = 8000;

        runChecks(2);
        assertThat(monitor.periodMillis()).isEqualTo(50);
        runChecks(1);

        assertThat(isAlarmRaised()).isTrue();
        assertThat(monitor.periodMillis()).isEqualTo(250);
    }

    @Test
    void checksMoreOftenWhileHeapFillsQuickly() {
        for (used = 50; used <= 60; used += 2) {
            runChecks(1);
            assertThat(monitor.periodMillis()).isEqualTo(250);
        }

        used = 70;
        runChecks(1);
        assertThat(monitor.periodMillis()).isEqualTo(50);

        runChecks(10);
        assertThat(monitor.periodMillis()).isEqualTo(250);
    }

    @Test
    void checksLessOftenOnlyWhileMuchOfTheHeapIsFree() {
        HeapMonitor large = new HeapMonitor(() -> used, contents, 1000L << 20, this::simulateGc, reads, "n1", registry);
        used = 500L << 20;
        assertThat(large.periodMillis()).isEqualTo(1000);

        used = 600L << 20;
        assertThat(large.periodMillis()).isEqualTo(250);
    }

    @Test
    void gcIntervalStays30SecondsAtLowerCheckRate() {
        HeapMonitor large =
                new HeapMonitor(() -> used + garbage, contents, 1000L << 20, this::simulateGc, reads, "n1", registry);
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
    void briefUsageSpikeRaisesNoAlarm() {
        used = 85;
        runChecks(2);
        used = 40;
        runChecks(2);

        assertThat(isAlarmRaised()).isFalse();
    }

    @Test
    void clearsCacheInsteadOfRaisingAlarm() {
        used = 70;
        cached = 12;

        runChecks(10);

        assertThat(isAlarmRaised()).isFalse();
        assertThat(cached).isZero();
        assertThat(growthLimits).containsExactly(0L, 5L);
    }

    @Test
    void garbageDoesNotEmptyTheCache() {
        used = 30;
        cached = 12;
        garbage = 45;

        runChecks(10);

        assertThat(cached).isEqualTo(12);
    }

    @Test
    void oldStateViewsNeitherRaiseNorProlongAlarm() {
        used = 78;
        heldByReads = 6;
        runChecks(240);
        assertThat(isAlarmRaised()).isFalse();

        used = 85;
        runChecks(10);
        assertThat(isAlarmRaised()).isTrue();

        used = 72;
        runChecks(20);
        assertThat(isAlarmRaised()).isFalse();
    }

    @Test
    void clearsAlarmWhenGroupsAreDeleted() {
        used = 85;
        runChecks(3);
        used = 20;
        garbage = 58; // until the next GC
        runChecks(4);

        assertThat(isAlarmRaised()).isFalse();
    }

    @Test
    void runsGcLessOftenWhileAlarmIsActive() {
        used = 85;
        runChecks(3 + 240);
        assertThat(collections).isEqualTo(2 + 5);

        used = 79;
        runChecks(240);
        assertThat(isAlarmRaised()).isTrue();
        used = 74;
        runChecks(1);
        assertThat(isAlarmRaised()).isFalse();
    }

    private void runChecks(int times) {
        for (int i = 0; i < times; i++) {
            monitor.check();
        }
    }

    private void simulateGc() {
        garbage = 0;
        collections++;
    }

    private boolean isAlarmRaised() {
        return registry.isRaised(Alarm.Kind.NOMEMORY, "n1");
    }

    @Test
    void newRequestsDoNotClearTheAlarm() {
        used = 82;
        runChecks(10);

        requestBytes = 20;
        runChecks(10);

        assertThat(registry.isRaised(Alarm.Kind.NOMEMORY, "n1")).isTrue();
    }
}

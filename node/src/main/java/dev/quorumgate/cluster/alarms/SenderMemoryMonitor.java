package dev.quorumgate.cluster.alarms;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.common.text.ByteCount;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.senders.SenderLimits;
import dev.quorumgate.state.senders.Senders;
import dev.quorumgate.state.view.StateView;
import java.time.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Raises {@link Alarm.Kind#SENDERS_FULL} while the state machine rejects a job's new OTLP processes.
 *
 * @param quota supplies the quota of the last applied log entry
 * @param flagBytes the value of {@code --otlp.sender-memory}
 */
public record SenderMemoryMonitor(
        Supplier<StateView> latestView,
        Supplier<TableQuota> quota,
        long flagBytes,
        Clock clock,
        String self,
        AlarmRegistry alarms) {
    public static final long CHECK_MILLIS = 1000;

    public boolean isFull() {
        Senders senders = latestView.get().history().senders();
        return currentLimits().roomFor(senders, senders.shares().largest().job()) != SenderLimits.Room.ANY;
    }

    public void check() {
        if (isFull()) {
            alarms.raise(
                    Alarm.Kind.SENDERS_FULL,
                    self,
                    "the OTLP processes that keep exporting need nearly all "
                            + ByteCount.format(currentLimits().bytesMax())
                            + " of the memory for senders, so the largest jobs cannot add processes or series; send deltas or fewer series, or give all members more memory ("
                            + Alarm.HEAP_SETTING + ")");
        } else {
            alarms.clear(Alarm.Kind.SENDERS_FULL, self);
        }
    }

    private SenderLimits currentLimits() {
        return quota.get().senderLimits(flagBytes, TimeUnit.MILLISECONDS.toNanos(clock.millis()));
    }
}

package dev.quorumgate.cluster.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.Alarm;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AlarmRegistryTest {
    private final List<Integer> alarmCountsSeen = new ArrayList<>();
    private final AlarmRegistry registry = new AlarmRegistry(Clock.systemUTC(), this::onNewAlarm);

    @Test
    void notifiesListenerOnceAfterRegisteringNewAlarm() {
        registry.raise(Alarm.Kind.NOSPACE, "n1", "2 MiB are free");
        registry.raise(Alarm.Kind.NOSPACE, "n1", "1 MiB is free");
        registry.raise(Alarm.Kind.NOMEMORY, "n1", "the heap is full");

        assertThat(alarmCountsSeen).containsExactly(1, 2);
        assertThat(registry.activeAlarms()).extracting(Alarm::detail).contains("1 MiB is free");
    }

    private void onNewAlarm() {
        alarmCountsSeen.add(registry.activeAlarms().size());
    }
}

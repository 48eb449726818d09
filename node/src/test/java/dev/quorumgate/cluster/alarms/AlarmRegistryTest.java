package dev.quorumgate.cluster.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.Alarm;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AlarmRegistryTest {
    private final List<Integer> alarmsWhenAnnounced = new ArrayList<>();
    private final AlarmRegistry board = new AlarmRegistry(Clock.systemUTC(), this::announce);

    @Test
    void announcesEachNewAlarmOnceItIsListed() {
        board.raise(Alarm.Kind.NOSPACE, "n1", "2 MiB are free");
        board.raise(Alarm.Kind.NOSPACE, "n1", "1 MiB is free");
        board.raise(Alarm.Kind.NOMEMORY, "n1", "the heap is full");

        assertThat(alarmsWhenAnnounced).containsExactly(1, 2);
        assertThat(board.all()).extracting(Alarm::detail).contains("1 MiB is free");
    }

    private void announce() {
        alarmsWhenAnnounced.add(board.all().size());
    }
}

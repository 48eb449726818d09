package dev.quorumgate.cluster.alarms;

import dev.quorumgate.cluster.model.Alarm;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the active alarms that this node has raised. An alarm concerns this node, or another member that cannot detect
 * the problem itself. Thread-safe.
 */
public final class AlarmRegistry {
    private static final Logger logger = LoggerFactory.getLogger(AlarmRegistry.class);

    private static final Comparator<Alarm> ORDER =
            Comparator.comparing(Alarm::member).thenComparing(Alarm::kind);

    private final Clock clock;
    private final Runnable onNewAlarm;

    private volatile List<Alarm> activeAlarms = List.of();

    /**
     * Creates an empty registry.
     *
     * @param clock the source of alarm timestamps
     * @param onNewAlarm the callback for each new alarm, which must not block
     */
    public AlarmRegistry(Clock clock, Runnable onNewAlarm) {
        this.onNewAlarm = onNewAlarm;
        this.clock = clock;
    }

    /** Returns the active alarms, sorted by member and kind. */
    public List<Alarm> activeAlarms() {
        return activeAlarms;
    }

    public boolean isRaised(Alarm.Kind kind, String member) {
        return activeAlarms.stream().anyMatch(matchesKindAndMember(kind, member));
    }

    /** Raises an alarm, or updates its message if the alarm is already active. */
    public synchronized void raise(Alarm.Kind kind, String member, String detail) {
        Optional<Alarm> existing =
                activeAlarms.stream().filter(matchesKindAndMember(kind, member)).findFirst();
        Alarm alarm = new Alarm(kind, member, existing.map(Alarm::since).orElseGet(clock::instant), detail);
        List<Alarm> updated = new ArrayList<>(activeAlarms);
        updated.removeIf(matchesKindAndMember(kind, member));
        updated.add(alarm);
        updated.sort(ORDER);
        activeAlarms = List.copyOf(updated);
        if (existing.isEmpty()) {
            logger.atError()
                    .addKeyValue("alarm", kind)
                    .addKeyValue("member", member)
                    .log(detail);
            onNewAlarm.run();
        }
    }

    /** Clears the member's alarm of the given kind, if the alarm is active. */
    public synchronized void clear(Alarm.Kind kind, String member) {
        if (isRaised(kind, member)) {
            activeAlarms = activeAlarms.stream()
                    .filter(matchesKindAndMember(kind, member).negate())
                    .toList();
            logger.atInfo()
                    .addKeyValue("alarm", kind)
                    .addKeyValue("member", member)
                    .log("alarm cleared");
        }
    }

    private static Predicate<Alarm> matchesKindAndMember(Alarm.Kind kind, String member) {
        return alarm -> alarm.kind() == kind && alarm.member().equals(member);
    }
}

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
    private final Runnable announce;

    private volatile List<Alarm> raised = List.of();

    /**
     * Creates an empty registry.
     *
     * @param clock the source of alarm timestamps
     * @param announce the callback for each new alarm, which must not block
     */
    public AlarmRegistry(Clock clock, Runnable announce) {
        this.announce = announce;
        this.clock = clock;
    }

    /** Returns the active alarms, sorted by member and kind. */
    public List<Alarm> all() {
        return raised;
    }

    public boolean has(Alarm.Kind kind, String member) {
        return raised.stream().anyMatch(isOf(kind, member));
    }

    /** Raises an alarm, or updates its message if the alarm is already active. */
    public synchronized void raise(Alarm.Kind kind, String member, String detail) {
        Optional<Alarm> known = raised.stream().filter(isOf(kind, member)).findFirst();
        Alarm alarm = new Alarm(kind, member, known.map(Alarm::since).orElseGet(clock::instant), detail);
        List<Alarm> next = new ArrayList<>(raised);
        next.removeIf(isOf(kind, member));
        next.add(alarm);
        next.sort(ORDER);
        raised = List.copyOf(next);
        if (known.isEmpty()) {
            logger.atError()
                    .addKeyValue("alarm", kind)
                    .addKeyValue("member", member)
                    .log(detail);
            announce.run();
        }
    }

    /** Clears the member's alarm of the given kind, if the alarm is active. */
    public synchronized void clear(Alarm.Kind kind, String member) {
        if (has(kind, member)) {
            raised = raised.stream().filter(isOf(kind, member).negate()).toList();
            logger.atInfo()
                    .addKeyValue("alarm", kind)
                    .addKeyValue("member", member)
                    .log("alarm cleared");
        }
    }

    private static Predicate<Alarm> isOf(Alarm.Kind kind, String member) {
        return alarm -> alarm.kind() == kind && alarm.member().equals(member);
    }
}

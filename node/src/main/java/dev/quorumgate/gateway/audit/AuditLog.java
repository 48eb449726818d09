package dev.quorumgate.gateway.audit;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Writes one audit log line per action, on the node that executes the action. {@code docs/reference/security.md} lists
 * the fields.
 */
public final class AuditLog {
    static final String STARTED = "begun";
    public static final String DONE = "done";
    public static final String DENIED = "denied";
    public static final String UNKNOWN = "unknown";
    public static final String WARNING = "warning";

    private static final Logger logger = LoggerFactory.getLogger(AuditLog.class);

    private AuditLog() {}

    /** An audited action: its name, such as {@code delete}, and a description of its target. */
    public record Action(String name, String detail) {}

    /**
     * Writes one audit log line.
     *
     * @param count the number of affected groups, series, rules or members
     */
    public static void write(Actor actor, Action action, String result, long count) {
        logger.atLevel(action.name.equals("wipe") || !result.equals(DONE) ? Level.WARN : Level.INFO)
                .addKeyValue("action", action.name)
                .addKeyValue("user", actor.user())
                .addKeyValue("source", actor.source())
                .addKeyValue("result", result)
                .addKeyValue("count", count)
                .addKeyValue("detail", action.detail)
                .log("audit");
    }
}

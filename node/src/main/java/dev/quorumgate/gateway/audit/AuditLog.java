package dev.quorumgate.gateway.audit;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Writes one line for each action, on the node that carries it out. {@code docs/security.md} lists the fields. */
public final class AuditLog {
    static final String BEGUN = "begun";
    public static final String DONE = "done";
    public static final String DENIED = "denied";
    public static final String UNKNOWN = "unknown";

    private static final Logger logger = LoggerFactory.getLogger(AuditLog.class);

    private AuditLog() {}

    /** The name of an action, and its object. */
    public record Action(String name, String detail) {}

    /** Writes a line, with the number of groups, series, rules or members. */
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

package dev.quorumgate.state.command;

import dev.quorumgate.common.text.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Builds the error message for a rejected push. A push can have any number of errors, so the message lists the first
 * few and counts the rest.
 */
public final class RefusalMessageBuilder {
    private static final int LISTED_MAX = 10;

    /**
     * The message length is limited because every node keeps recent outcomes in memory, and a name or label value can
     * be as long as a request body.
     */
    private static final int LENGTH_MAX = 4000;

    private final List<Reason> listed = new ArrayList<>();
    private long count;

    /** Adds an error. The supplier is called only if the message will list the error. */
    public void add(Supplier<Reason> reason) {
        if (count++ < LISTED_MAX) {
            listed.add(reason.get().truncate(LENGTH_MAX));
        }
    }

    public boolean isEmpty() {
        return count == 0;
    }

    /**
     * Returns the message: a single error by itself, or several as a list in the Pushgateway's format. Long errors are
     * truncated.
     */
    public Reason build() {
        if (count == 1) {
            return listed.get(0);
        }
        List<Reason> lines = new ArrayList<>(List.of(Reason.of("%s error(s) occurred:", count)));
        listed.forEach(reason -> lines.add(reason.truncate(LENGTH_MAX / LISTED_MAX)));
        if (count > listed.size()) {
            lines.add(Reason.of("and %s more", count - listed.size()));
        }
        return Reason.join("\n* ", lines);
    }
}

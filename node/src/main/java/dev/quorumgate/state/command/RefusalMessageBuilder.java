package dev.quorumgate.state.command;

import dev.quorumgate.common.text.Utf16;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Collects the reasons for one refusal into the text for the client. A push can have any number of mistakes: the text has the
 * first ones, and the number of the others.
 */
public final class RefusalMessageBuilder {
    private static final int LISTED_MAX = 10;

    /** Every node keeps each reply in memory for a while, and names and label values may be as long as a body. */
    private static final int LENGTH_MAX = 4000;

    private final List<String> listed = new ArrayList<>();
    private long count;

    /** Adds a reason. Its text is created only if it is used. */
    public void add(Supplier<String> reason) {
        if (count++ < LISTED_MAX) {
            listed.add(reason.get());
        }
    }

    public boolean isEmpty() {
        return count == 0;
    }

    /** Returns a single reason as it is, and several as a list in the format of the Pushgateway. A long text is cut. */
    public String text() {
        if (count == 1) {
            return Utf16.cut(listed.get(0), LENGTH_MAX);
        }
        StringBuilder text = new StringBuilder();
        text.append(count).append(" error(s) occurred:");
        for (String reason : listed) {
            text.append("\n* ").append(Utf16.cut(reason, LENGTH_MAX / LISTED_MAX));
        }
        if (count > listed.size()) {
            text.append("\n* and ").append(count - listed.size()).append(" more");
        }
        return text.toString();
    }
}

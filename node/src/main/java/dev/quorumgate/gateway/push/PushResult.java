package dev.quorumgate.gateway.push;

import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Hint;
import java.util.List;
import java.util.Optional;

/** The result of a push, or of a request with several pushes. Each protocol turns it into its own response. */
public sealed interface PushResult {
    Size size();

    /** The number of parsed families and series. Both are zero if the request was rejected before parsing. */
    record Size(int families, long series) {
        static final Size NONE = new Size(0, 0);
    }

    /**
     * The pushes are durable on a quorum or, for a dry run, would be accepted.
     *
     * @param keys the grouping keys, in request order
     * @param hint a warning about a probable client error, if any
     */
    record Accepted(List<GroupingKey> keys, Optional<Hint> hint, Size size) implements PushResult {}

    /**
     * The request was rejected. None of its pushes was stored, unless the reason is
     * {@link RefusalReason#OUTCOME_UNKNOWN}.
     */
    record Refused(RequestException refusal, Size size) implements PushResult {

        Refused(RequestException refusal) {
            this(refusal, Size.NONE);
        }

        public RefusalReason reason() {
            return refusal.reason();
        }

        public String message() {
            return refusal.message();
        }
    }
}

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

    /** The number of parsed families and series. Both are zero if the request was refused before parsing. */
    record Size(int families, long series) {
        static final Size NONE = new Size(0, 0);
    }

    /**
     * The pushes are on disk on a majority. After a dry run, they would be accepted.
     *
     * @param keys of the groups, in the order of the request
     * @param hint a probable mistake of the client
     */
    record Accepted(List<GroupingKey> keys, Optional<Hint> hint, Size size) implements PushResult {}

    /** No push of the request was stored, unless the reason is {@link RefusalReason#OUTCOME_UNKNOWN}. */
    record Refused(RequestException refusal, Size size) implements PushResult {

        Refused(RequestException refusal) {
            this(refusal, Size.NONE);
        }

        public RefusalReason reason() {
            return refusal.reason();
        }

        public String text() {
            return refusal.text();
        }
    }
}

package dev.quorumgate.gateway.push;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.select.InvalidParameterException;
import java.io.InputStream;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** One unvalidated push within a multi-push request. */
public final class MultiPushItem {
    private static final String RESERVED_PREFIX = "__";

    private final SortedMap<String, String> labels;
    private final Command.Scope scope;
    private final String contentType;
    private final byte[] body;

    /** Splits a multi-push request body into its pushes. Each protocol has its own implementation. */
    public interface Reader {
        /** Reads the pushes from a decompressed body, in which no string may be longer than {@code bytesMax}. */
        List<MultiPushItem> read(InputStream body, int bytesMax) throws InvalidParameterException;
    }

    public MultiPushItem(SortedMap<String, String> labels, Command.Scope scope, String contentType, byte[] body) {
        this.labels = Collections.unmodifiableSortedMap(labels);
        this.scope = scope;
        this.contentType = contentType;
        this.body = body;
    }

    public SortedMap<String, String> labels() {
        return labels;
    }

    /** Returns the uncompressed body. Parsing may modify the array. */
    public byte[] body() {
        return body;
    }

    /** Validates the grouping labels like those in a URL path, and returns the push. */
    Push validate(NameRules rules) {
        Optional<String> invalidName = findInvalidLabelName(labels.keySet(), rules);
        if (invalidName.isPresent()) {
            throw new RequestException(
                    RefusalReason.MALFORMED, Reason.of("improper label name %s", GoQuote.quote(invalidName.get())));
        }
        if (labels.getOrDefault(GroupingKey.JOB, "").isEmpty()) {
            throw new RequestException(RefusalReason.MALFORMED, Reason.of("job name is required"));
        }
        return new Push(GroupingKey.of(labels), scope, contentType);
    }

    /** Returns the first name that is not allowed for a grouping label, if any. */
    static Optional<String> findInvalidLabelName(Collection<String> names, NameRules rules) {
        return names.stream()
                .filter(name -> !rules.isValidLabelName(name) || name.startsWith(RESERVED_PREFIX))
                .findFirst();
    }
}

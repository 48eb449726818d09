package dev.quorumgate.metrics.model;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.common.text.Utf16;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** Builds the parts of a {@link Reason} that name metrics and groups. */
public final class ReasonParts {
    private static final int NAME_LENGTH_MAX = 200;

    private ReasonParts() {}

    /** Returns a valid metric name, which is public: a scrape would show it, and an alert needs it to be useful. */
    public static Reason metric(String name) {
        return Reason.ofPublic(name);
    }

    public static Reason labels(List<Label> labels) {
        return Reason.ofInput(Label.format(labels), "{...}");
    }

    public static Reason type(MetricType type) {
        return Reason.ofPublic(type.lowerCaseName());
    }

    /** Quotes the last label of a ping, which may be meant as its result. */
    public static Reason labelThatMayBeResult(String name, String quote) {
        return Reason.of(
                new Reason.Part(Reason.Audience.DETAILS, Utf16.truncate(name, NAME_LENGTH_MAX), quote, "a label"));
    }

    /** Returns the name that {@link #labelThatMayBeResult} has given to a reason. */
    public static Optional<String> findLabelThatMayBeResult(Reason reason) {
        return reason.parts().stream()
                .filter(part -> part.audience() == Reason.Audience.DETAILS
                        && !part.subject().isEmpty())
                .map(Reason.Part::subject)
                .findFirst();
    }

    /** Names a group other than the rejected one, for those who may read it. */
    public static Reason otherGroup(GroupingKey key) {
        return Reason.of(new Reason.Part(
                Reason.Audience.GROUP,
                Base64.getEncoder().encodeToString(key.encoded()),
                "group " + key,
                "a group that you may not read"));
    }

    /** Returns the group that {@link #otherGroup} has named, or empty if the part was cut. */
    public static Optional<GroupingKey> groupOf(Reason.Part part) {
        try {
            return Optional.of(GroupingKey.decode(Base64.getDecoder().decode(part.subject())));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}

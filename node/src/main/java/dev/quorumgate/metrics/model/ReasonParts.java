package dev.quorumgate.metrics.model;

import dev.quorumgate.common.text.Reason;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** Builds the parts of a {@link Reason} that name metrics and groups. */
public final class ReasonParts {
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

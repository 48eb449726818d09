package dev.quorumgate.admin.service;

import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import java.util.List;

/** Converts grouping keys to and from protobuf labels, with the same validation as for push URLs. */
final class GroupKeys {
    private static final String RESERVED_PREFIX = "__";

    private GroupKeys() {}

    /**
     * Converts protobuf labels to a grouping key.
     *
     * @throws RequestException if the labels are not a valid grouping key
     */
    static GroupingKey fromProto(List<dev.quorumgate.proto.admin.Label> labels, NameRules nameRules) {
        if (labels.size() > GroupingKey.LABELS_MAX) {
            throw new RequestException(
                    RefusalReason.MALFORMED,
                    labels.size() + " grouping labels; at most " + GroupingKey.LABELS_MAX + " are allowed");
        }
        for (dev.quorumgate.proto.admin.Label label : labels) {
            if (!nameRules.isValidLabelName(label.getName()) || label.getName().startsWith(RESERVED_PREFIX)) {
                throw new RequestException(RefusalReason.MALFORMED, "improper label name \"" + label.getName() + "\"");
            }
        }
        try {
            return GroupingKey.of(labels.stream()
                    .map(each -> new Label(each.getName(), each.getValue()))
                    .toList());
        } catch (IllegalArgumentException e) {
            throw new RequestException(RefusalReason.MALFORMED, String.valueOf(e.getMessage()));
        }
    }

    /** Converts a grouping key to protobuf labels, with {@code job} first and the other labels sorted by name. */
    static List<dev.quorumgate.proto.admin.Label> toProto(GroupingKey key) {
        return key.labels().stream()
                .sorted((left, right) -> Boolean.compare(isJobLabel(right), isJobLabel(left)))
                .map(label -> dev.quorumgate.proto.admin.Label.newBuilder()
                        .setName(label.name())
                        .setValue(label.value())
                        .build())
                .toList();
    }

    private static boolean isJobLabel(Label label) {
        return label.name().equals(GroupingKey.JOB);
    }
}

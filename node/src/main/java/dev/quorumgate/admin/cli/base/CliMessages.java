package dev.quorumgate.admin.cli.base;

import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.CellStyle;
import dev.quorumgate.proto.admin.Label;
import dev.quorumgate.proto.admin.QuorumSafety;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the messages and report cells that several commands share. */
public final class CliMessages {
    private CliMessages() {}

    public static Cell quorumCell(QuorumSafety safety) {
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("voters", safety.getVoters());
        data.put("majority", safety.getMajority());
        data.put("sound_voters", safety.getSoundVoters());
        data.put("tolerance", safety.getTolerance());
        return Cell.of(data, describeQuorum(safety)).withStyle(quorumStyle(safety));
    }

    static String describeQuorum(QuorumSafety safety) {
        return fromProto(safety).describe();
    }

    public static dev.quorumgate.cluster.model.QuorumSafety fromProto(QuorumSafety safety) {
        return new dev.quorumgate.cluster.model.QuorumSafety(
                safety.getVoters(),
                safety.getMajority(),
                safety.getSoundVoters(),
                safety.getFullVoters(),
                safety.getDivergedVoters(),
                safety.getTolerance());
    }

    private static CellStyle quorumStyle(QuorumSafety safety) {
        if (safety.getTolerance() < 0) {
            return CellStyle.BAD;
        }
        return safety.getSoundVoters() < safety.getVoters() ? CellStyle.WARNING : CellStyle.GOOD;
    }

    public static String lowerCaseName(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Returns a report cell that shows labels as a PromQL selector, such as {@code {job="a",zone="eu"}}. */
    public static Cell labelsCell(List<Label> labels) {
        Map<String, Object> data = new LinkedHashMap<>();
        labels.forEach(label -> data.put(label.getName(), label.getValue()));
        String text = labels.stream()
                .map(label -> label.getName() + "=\""
                        + label.getValue().replace("\\", "\\\\").replace("\"", "\\\"") + "\"")
                .collect(Collectors.joining(",", "{", "}"));
        return Cell.of(data, text);
    }

    /** Returns a report cell for a Unix timestamp in nanoseconds, where 0 means never. */
    public static Cell timeCell(long nanos) {
        return nanos == 0 ? Cell.empty() : Cell.ofTime(Instant.ofEpochSecond(0, nanos), Instant.now());
    }

    public static String joinNonEmpty(String separator, String... parts) {
        return Stream.of(parts).filter(part -> !part.isEmpty()).collect(Collectors.joining(separator));
    }

    public static Optional<String> notRestorableWarning(long groups) {
        return groups == 0
                ? Optional.empty()
                : Optional.of(
                        groups + " of the deleted groups cannot be restored, because the trash has no space for them."
                                + " The trash accepts nothing while pushes are rejected for lack of disk space or memory");
    }

    public static String formatGroupCount(long count) {
        return count + (count == 1 ? " group" : " groups");
    }
}

package dev.quorumgate.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.state.command.WorkAllowance;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Uses reflection to read the constants that affect stored state. Names omit the package, and values are formatted
 * identically on every JDK.
 */
final class FormatConstants {
    private static final Path SOURCES = Path.of("src/main/java");

    private static final List<String> SCANNED_PATHS = List.of(
            "state",
            "metrics/sum",
            "metrics/model",
            "metrics/format/NativeSchemas.java",
            "common/tree",
            "storage/codec/PointsCodec.java",
            "storage/codec/RulesCodec.java",
            "storage/rocks/StoreKeys.java");

    /** Classes and constants that may change without a new log format. */
    private static final List<String> EXEMPT = List.of(
            // The range of formats that this version supports.
            "LogFormat.NEWEST",
            "LogFormat.OLDEST_WRITTEN",
            "LogFormat.OLDEST_PEER_VERSION",
            // Recorded and since deleted. It only chose the format to write.
            "RulesCodec.SCHEDULE_OF_FORMAT_7",
            // Recorded and since deleted. Only reads used it.
            "UniqueHashFinder",
            // Human-readable messages and their length limits.
            "ExportExecutor.EVICTED_SENDER_MESSAGE",
            "BackupImportExecutor.MISSING_RULE_MESSAGE",
            "ExportExecutor.NO_ROOM",
            "Outcome.SendersFull",
            "Hint.Repeated",
            "HistogramSum.SHOWN_BOUNDS_MAX",
            "HistogramSum.START_AGAIN",
            "Increments.SHOWN_MAX",
            "Label.FORMAT_LENGTH_MAX",
            "LegacyDuplicateSearch.LIMIT_EXCEEDED_MESSAGE",
            "NotAddableException",
            "Outcome",
            "Permissions.DISPLAYED_KEY_LENGTH_MAX",
            "RefusalMessageBuilder",
            "TypeConflictMessage",
            // Used only before a command is appended to the log, or by reads.
            "BytesCache",
            "ExportCommands",
            "LabelMatcher.GLOB_SIZE",
            "LabelMatcher.UNICODE_CLASS_SIZE",
            "ReservedNameRewriter",
            "PushCommands",
            "PushSizeCheck",
            "RecentPushers.SCORE_THRESHOLD",
            "RetainedSizeEstimator",
            "ReservedFamilies.TYPES",
            "RunHistory.RecordedWarning.STALE_AFTER_NANOS",
            "Selection.STRING_SPEEDUP",
            "SelectorBuilder",
            "SelectorParser",
            "SeriesChangeBuilder",

            // The markers of wildcards, which any other lone surrogates could replace.
            "Glob",
            "GlobPattern.UNKNOWN",
            // Enums whose names are not stored.
            "Command.Scope",
            "Command.SeriesAction",
            "Command.Signal",
            "EntryWorkLimiter.Kind",
            "Hint.BackupEffect",
            "Hint.OwnTotals",
            "Increment.Origin");

    private final SortedMap<String, String> values = new TreeMap<>();

    private FormatConstants() {}

    static SortedMap<String, String> read() throws IOException, ReflectiveOperationException {
        FormatConstants constants = new FormatConstants();
        for (String path : SCANNED_PATHS) {
            try (Stream<Path> files =
                    Files.walk(SOURCES.resolve("dev/quorumgate").resolve(path))) {
                for (Path file : files.filter(
                                each -> each.getFileName().toString().matches("\\w+\\.java"))
                        .toList()) {
                    Class<?> type = Class.forName(SOURCES.relativize(file)
                            .toString()
                            .replace(".java", "")
                            .replace(File.separatorChar, '.'));
                    constants.addClass(type.getSimpleName(), type);
                }
            }
        }
        return constants.values;
    }

    static boolean isExempt(String name) {
        return EXEMPT.stream().anyMatch(exempt -> isWithin(name, exempt));
    }

    /** Returns whether the dotted name equals {@code outer} or names a member nested in it. */
    static boolean isWithin(String name, String outer) {
        return name.equals(outer) || name.startsWith(outer + ".");
    }

    private void addClass(String name, Class<?> type) throws IllegalAccessException {
        addFields(name, type, null);
        for (Class<?> inner : type.getDeclaredClasses()) {
            addClass(name + "." + inner.getSimpleName(), inner);
        }
    }

    /** Records the instance fields of {@code owner}, or the static fields of {@code type} if {@code owner} is null. */
    private void addFields(String name, Class<?> type, @Nullable Object owner) throws IllegalAccessException {
        for (Field field : type.getDeclaredFields()) {
            if (Modifier.isStatic(field.getModifiers()) == (owner == null)
                    && !field.isSynthetic()
                    && !field.getName().equals("serialVersionUID")) {
                field.setAccessible(true);
                addConstant(
                        name + "." + field.getName(), Objects.requireNonNull(field.get(owner)), field.isEnumConstant());
            }
        }
    }

    private void addConstant(String name, Object value, boolean isEnumConstant) throws IllegalAccessException {
        if (isExempt(name)) {
            return;
        }
        if (value instanceof Warning.Kind kind) {
            // A group stores its warnings in this order. Their messages are not stored.
            putUnique(name, "position " + List.of(Warning.Kind.values()).indexOf(kind));
        } else if (isEnumConstant && value instanceof Enum<?> constant) {
            putUnique(name, constant.name());
            addFields(name, constant.getDeclaringClass(), value);
        } else if (value instanceof WorkAllowance || value instanceof FamilyMetadata) {
            addFields(name, value.getClass(), value);
        } else {
            formatValue(value).ifPresent(formatted -> putUnique(name, formatted));
        }
    }

    private void putUnique(String name, String formatted) {
        assertThat(values.put(name, formatted))
                .as("another constant named %s", name)
                .isNull();
    }

    /**
     * Formats a constant's value, or returns empty for unsupported types such as comparators and empty state tables.
     */
    private static Optional<String> formatValue(Object value) {
        if (value instanceof Double number) {
            return Optional.of(Double.toHexString(number)); // the decimal digits differ between JDKs
        } else if (value instanceof Number
                || value instanceof Boolean
                || value instanceof Duration
                || value instanceof Enum<?>) {
            return Optional.of(value.toString());
        } else if (value instanceof String || value instanceof Character) {
            return Optional.of('"' + value.toString().replace("\n", "\\n") + '"');
        } else if (value instanceof Pattern pattern) {
            // Only the flags that are not inline in the pattern.
            int flags = pattern.flags() ^ Pattern.compile(pattern.pattern()).flags();
            return Optional.of("/" + pattern.pattern() + "/" + flags);
        } else if (value instanceof com.google.re2j.Pattern pattern) {
            return Optional.of("re2 /" + pattern.pattern() + "/" + pattern.flags());
        } else if (value instanceof Optional<?> optional) {
            return formatValue(optional.stream().toList());
        } else if (value instanceof Map<?, ?> map) {
            return formatValue(map.entrySet().stream()
                    .map(each -> List.of(each.getKey(), each.getValue()))
                    .collect(Collectors.toSet()));
        } else if (value instanceof Collection<?> collection) {
            Stream<String> elements = collection.stream().flatMap(each -> formatValue(each).stream());
            return Optional.of((collection instanceof Set<?> ? elements.sorted() : elements)
                    .collect(Collectors.joining(", ", "[", "]")));
        }
        return Optional.empty();
    }
}

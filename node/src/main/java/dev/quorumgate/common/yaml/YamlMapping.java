package dev.quorumgate.common.yaml;

import dev.quorumgate.common.text.ValidationErrors;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Provides typed, validated access to a YAML mapping. The caller reads each key by name and type, and keys that are
 * never read count as unknown. Errors are collected rather than thrown, and a key with an invalid value is treated as
 * missing.
 */
public final class YamlMapping {
    private final Path file;
    private final ValidationErrors<SourcePosition> problems;
    private final SourcePosition place;
    private final Map<String, Entry> entries = new LinkedHashMap<>();
    private final Set<String> known = new TreeSet<>();

    private record Entry(SourcePosition key, Node value) {}

    /** An unparsed YAML scalar, with its key and source position. */
    public record Text(String key, String value, SourcePosition place, ValidationErrors<SourcePosition> problems) {
        public void refuse(String problem) {
            problems.add(place, key + ": " + problem);
        }

        /** Parses this scalar, and records a validation error if {@code parser} returns empty. */
        public <T> Optional<T> parsed(Function<String, Optional<T>> parser, String expected) {
            Optional<T> parsed = parser.apply(value);
            if (parsed.isEmpty()) {
                refuse("expected " + expected + ", got " + YamlValueFormatter.shown(value));
            }
            return parsed;
        }

        /** Returns whether this scalar is one of the allowed values, and records a validation error otherwise. */
        public boolean isOneOf(Collection<String> words) {
            if (!words.contains(value)) {
                refuse(YamlValueFormatter.shown(value) + " is not known; " + YamlValueFormatter.guess(value, words)
                        + " Expected one of " + words);
                return false;
            }
            return true;
        }
    }

    YamlMapping(Path file, MappingNode node, ValidationErrors<SourcePosition> problems) {
        this.file = file;
        this.problems = problems;
        this.place = placeOf(node);
        for (NodeTuple tuple : node.getValue()) {
            SourcePosition at = placeOf(tuple.getKeyNode());
            if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
                problems.add(at, "a key must be a word");
                continue;
            }
            Entry before = entries.putIfAbsent(key.getValue(), new Entry(at, tuple.getValueNode()));
            if (before != null) {
                problems.add(
                        at,
                        YamlValueFormatter.shown(key.getValue()) + " is a duplicate of line "
                                + before.key().line() + "; merge the two, or remove one");
            }
        }
    }

    public SourcePosition place() {
        return place;
    }

    /** Returns the source position of {@code key}, or of this mapping if the key is missing. */
    public SourcePosition placeOf(String key) {
        return Optional.ofNullable(entries.get(key)).map(Entry::key).orElse(place);
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    public Optional<YamlMapping> section(String key) {
        return value(key, MappingNode.class, "a mapping of keys to values")
                .map(node -> new YamlMapping(file, node, problems));
    }

    /** Reads the value of {@code key} as a list of mappings. */
    public List<YamlMapping> sections(String key) {
        return value(key, SequenceNode.class, "a list, each entry starting with '- '").stream()
                .flatMap(list -> list.getValue().stream())
                .filter(node -> is(node instanceof MappingNode, key, node, "a mapping in each entry"))
                .map(node -> new YamlMapping(file, (MappingNode) node, problems))
                .toList();
    }

    public boolean has(String key) {
        return entries.containsKey(key);
    }

    public boolean hasMapping(String key) {
        return value(key).filter(MappingNode.class::isInstance).isPresent();
    }

    public boolean hasList(String key) {
        return value(key).filter(SequenceNode.class::isInstance).isPresent();
    }

    /**
     * Records an error for each key that is not in {@code keys} or has no value. Returns true if all keys are valid.
     */
    public boolean allowOnly(List<String> keys) {
        boolean isValid = true;
        for (Map.Entry<String, Entry> entry : entries.entrySet()) {
            String key = entry.getKey();
            if (!keys.contains(key)) {
                problems.add(
                        entry.getValue().key, YamlValueFormatter.shown(key) + " is unknown; expected one of " + keys);
                isValid = false;
            } else if (entry.getValue().value instanceof ScalarNode value
                    && (value.getTag().equals(Tag.NULL) || value.getValue().isEmpty())) {
                refuse(key, "the value is missing");
                isValid = false;
            }
        }
        return isValid;
    }

    /**
     * Reads the value of {@code key} as a non-empty string. Other scalars, such as numbers, are returned as written.
     */
    public Optional<Text> text(String key) {
        return value(key).flatMap(node -> text(key, node)).filter(text -> !text.value.isEmpty());
    }

    public boolean bool(String key, boolean otherwise) {
        return value(key)
                .filter(node -> is(node.getTag().equals(Tag.BOOL), key, node, "true or false"))
                .flatMap(node -> text(key, node))
                .map(text -> Set.of("true", "yes", "on").contains(text.value.toLowerCase(Locale.ROOT)))
                .orElse(otherwise);
    }

    public List<Text> list(String key) {
        return value(key, SequenceNode.class, "a list, each value after '- '").stream()
                .flatMap(list -> list.getValue().stream())
                .flatMap(node -> text(key, node).stream())
                .toList();
    }

    /** Reads all entries of this mapping as scalars, indexed by key. */
    public Map<String, Text> texts() {
        Map<String, Text> texts = new LinkedHashMap<>();
        known.addAll(entries.keySet());
        entries.forEach((key, entry) -> text("the value of each key", entry.value())
                .ifPresent(text -> texts.put(key, new Text(key, text.value, text.place, problems))));
        return texts;
    }

    /** Records a validation error at {@code key}, for a value that is well-formed but conflicts with other settings. */
    public void refuse(String key, String problem) {
        problems.add(placeOf(key), key + ": " + problem);
    }

    /** Records an error for each key that has not been read. Must be called after reading all known keys. */
    public void refuseOthers() {
        entries.forEach((key, entry) -> {
            if (!known.contains(key)) {
                problems.add(
                        entry.key(),
                        YamlValueFormatter.shown(key) + " is unknown; " + YamlValueFormatter.guess(key, known));
            }
        });
    }

    private SourcePosition placeOf(Node node) {
        return SourcePosition.of(file, node.getStartMark());
    }

    /** Marks {@code key} as known and returns its value, or empty if the value is missing or null. */
    private Optional<Node> value(String key) {
        known.add(key);
        return Optional.ofNullable(entries.get(key))
                .map(Entry::value)
                .filter(node -> !node.getTag().equals(Tag.NULL));
    }

    private <T extends Node> Optional<T> value(String key, Class<T> type, String expected) {
        return value(key)
                .filter(node -> is(type.isInstance(node), key, node, expected))
                .map(type::cast);
    }

    private Optional<Text> text(String key, Node node) {
        return Optional.of(node)
                .filter(any -> is(any instanceof ScalarNode && !any.getTag().equals(Tag.NULL), key, any, "a string"))
                .map(scalar -> new Text(key, ((ScalarNode) scalar).getValue(), placeOf(scalar), problems));
    }

    /** Records a type error unless the value has the expected type. Returns true if the type is correct. */
    private boolean is(boolean asExpected, String key, Node value, String expected) {
        if (!asExpected) {
            problems.add(placeOf(value), key + ": expected " + expected);
        }
        return asExpected;
    }
}

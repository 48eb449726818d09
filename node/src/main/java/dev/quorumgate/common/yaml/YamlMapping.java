package dev.quorumgate.common.yaml;

import com.google.common.collect.Lists;
import dev.quorumgate.common.text.Utf16;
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
import java.util.function.Supplier;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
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
    private final ValidationErrors<SourcePosition> errors;
    private final SourcePosition position;
    private final boolean isInBraces;
    private final Map<String, Entry> entries = new LinkedHashMap<>();
    private final Set<String> knownKeys = new TreeSet<>();

    private record Entry(SourcePosition keyPosition, Node value) {}

    /** An unparsed YAML scalar, with its key and source position. */
    public record Scalar(String key, String value, SourcePosition position, ValidationErrors<SourcePosition> errors) {
        public void reject(String message) {
            errors.add(position, key + ": " + message);
        }

        /** Parses this scalar, and records a validation error if {@code parser} returns empty. */
        public <T> Optional<T> parse(Function<String, Optional<T>> parser, String expected) {
            Optional<T> parsed = parser.apply(value);
            if (parsed.isEmpty()) {
                reject("expected " + expected + ", got " + YamlValueFormatter.quoteOrRedact(value));
            }
            return parsed;
        }

        /** Returns whether this scalar is one of the allowed values, and records a validation error otherwise. */
        public boolean checkOneOf(Collection<String> allowedValues) {
            if (!allowedValues.contains(value)) {
                reject(YamlValueFormatter.quoteOrRedact(value) + " is not known; "
                        + YamlValueFormatter.suggestSpelling(value, allowedValues) + " Expected one of "
                        + allowedValues);
                return false;
            }
            return true;
        }
    }

    YamlMapping(Path file, MappingNode node, ValidationErrors<SourcePosition> errors) {
        this.file = file;
        this.errors = errors;
        this.position = positionOf(node);
        this.isInBraces = node.getFlowStyle() == FlowStyle.FLOW;
        for (NodeTuple tuple : node.getValue()) {
            SourcePosition keyPosition = positionOf(tuple.getKeyNode());
            if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
                errors.add(keyPosition, "a key must be a word");
                continue;
            }
            Entry previous = entries.putIfAbsent(key.getValue(), new Entry(keyPosition, tuple.getValueNode()));
            if (previous != null) {
                errors.add(
                        keyPosition,
                        YamlValueFormatter.quoteOrRedact(key.getValue()) + " is a duplicate of line "
                                + previous.keyPosition().line() + "; merge the two, or remove one");
            }
        }
    }

    public SourcePosition position() {
        return position;
    }

    /** Returns the source position of {@code key}, or of this mapping if the key is missing. */
    public SourcePosition positionOf(String key) {
        return Optional.ofNullable(entries.get(key)).map(Entry::keyPosition).orElse(position);
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    public Optional<YamlMapping> readMapping(String key) {
        return readNode(key, MappingNode.class, "a mapping of keys to values")
                .map(node -> new YamlMapping(file, node, errors));
    }

    /** Reads the value of {@code key} as a list of mappings. To save memory, each access creates its element. */
    public List<YamlMapping> readMappings(String key) {
        List<Node> nodes = readNode(key, SequenceNode.class, "a list, each entry starting with '- '").stream()
                .flatMap(list -> list.getValue().stream())
                .filter(node -> checkType(node instanceof MappingNode, key, node, "a mapping in each entry"))
                .toList();
        return Lists.transform(nodes, node -> new YamlMapping(file, (MappingNode) node, errors));
    }

    public boolean hasKey(String key) {
        return entries.containsKey(key);
    }

    /** Returns whether {@code key} is present, but its value is null, an empty string or an empty list. */
    public boolean lacksValue(String key) {
        return hasKey(key)
                && readNode(key)
                        .map(node -> (node instanceof ScalarNode scalar
                                        && scalar.getValue().isEmpty())
                                || (node instanceof SequenceNode list
                                        && list.getValue().isEmpty()))
                        .orElse(true);
    }

    public boolean hasMapping(String key) {
        return readNode(key).filter(MappingNode.class::isInstance).isPresent();
    }

    public boolean hasList(String key) {
        return readNode(key).filter(SequenceNode.class::isInstance).isPresent();
    }

    /**
     * Records an error for each key that is not in {@code keys} or has no value. Returns true if all keys are valid.
     */
    public boolean validateKeys(List<String> keys) {
        boolean isValid = true;
        for (Map.Entry<String, Entry> entry : entries.entrySet()) {
            String key = entry.getKey();
            if (!keys.contains(key)) {
                // Between braces, a comma ends a value, and the rest becomes a key without a value.
                boolean isRestOfValue =
                        isInBraces && entry.getValue().value.getTag().equals(Tag.NULL);
                errors.add(
                        entry.getValue().keyPosition,
                        YamlValueFormatter.quoteOrRedact(key) + " is unknown; "
                                + (isRestOfValue
                                        ? "put a value that has a comma in quotes, or use one of "
                                        : "expected one of ")
                                + keys);
                isValid = false;
            } else if (entry.getValue().value instanceof ScalarNode value
                    && (value.getTag().equals(Tag.NULL) || value.getValue().isEmpty())) {
                reject(key, "the value is missing");
                isValid = false;
            }
        }
        return isValid;
    }

    /**
     * Reads the value of {@code key} as a non-empty string. Other scalars, such as numbers, are returned as written.
     */
    public Optional<Scalar> readScalar(String key) {
        return readNode(key).flatMap(node -> toScalar(key, node)).filter(scalar -> !scalar.value.isEmpty());
    }

    public boolean readBoolean(String key, boolean defaultValue) {
        return readNode(key)
                .filter(node -> checkType(node.getTag().equals(Tag.BOOL), key, node, "true or false"))
                .flatMap(node -> toScalar(key, node))
                .map(scalar -> Set.of("true", "yes", "on").contains(scalar.value.toLowerCase(Locale.ROOT)))
                .orElse(defaultValue);
    }

    public List<Scalar> readScalarList(String key) {
        return readNode(key, SequenceNode.class, "a list, each value after '- '").stream()
                .flatMap(list -> list.getValue().stream())
                .flatMap(node -> toScalar(key, node).stream())
                .toList();
    }

    /** Reads all entries of this mapping as one or several scalars. No error quotes a key that may be a secret. */
    public Map<String, List<Scalar>> readScalarListMap() {
        Map<String, List<Scalar>> lists = new LinkedHashMap<>();
        knownKeys.addAll(entries.keySet());
        entries.forEach((key, entry) -> lists.put(
                key,
                (entry.value() instanceof SequenceNode list && !list.getValue().isEmpty()
                                ? list.getValue()
                                : List.of(entry.value()))
                        .stream()
                                .flatMap(
                                        node -> toScalar(
                                                key,
                                                () -> "the value of " + YamlValueFormatter.quoteOrRedact(key),
                                                node)
                                                .stream())
                                .toList()));
        return lists;
    }

    /** Reads all entries of this mapping as scalars, indexed by key. */
    public Map<String, Scalar> readScalarMap() {
        Map<String, Scalar> scalars = new LinkedHashMap<>();
        knownKeys.addAll(entries.keySet());
        entries.forEach((key, entry) -> toScalar(
                        key, () -> "the value of " + YamlValueFormatter.quoteOrRedact(key), entry.value())
                .ifPresent(scalar -> scalars.put(key, scalar)));
        return scalars;
    }

    /** Records a validation error at {@code key}, for a value that is well-formed but conflicts with other settings. */
    public void reject(String key, String message) {
        errors.add(positionOf(key), key + ": " + message);
    }

    /** Records an error for each key that has not been read. Must be called after reading all known keys. */
    public void rejectUnknownKeys() {
        entries.forEach((key, entry) -> {
            if (!knownKeys.contains(key)) {
                errors.add(
                        entry.keyPosition(),
                        YamlValueFormatter.quoteOrRedact(key) + " is unknown; "
                                + YamlValueFormatter.suggestSpelling(key, knownKeys));
            }
        });
    }

    private SourcePosition positionOf(Node node) {
        return SourcePosition.of(file, node.getStartMark());
    }

    /** Marks {@code key} as known and returns its value, or empty if the value is missing or null. */
    private Optional<Node> readNode(String key) {
        knownKeys.add(key);
        return Optional.ofNullable(entries.get(key))
                .map(Entry::value)
                .filter(node -> !node.getTag().equals(Tag.NULL));
    }

    private <T extends Node> Optional<T> readNode(String key, Class<T> type, String expected) {
        return readNode(key)
                .filter(node -> checkType(type.isInstance(node), key, node, expected))
                .map(type::cast);
    }

    private Optional<Scalar> toScalar(String key, Node node) {
        return toScalar(key, () -> key, node);
    }

    /** Converts a node to a scalar, or records an error that names {@code subject}. */
    private Optional<Scalar> toScalar(String key, Supplier<String> subject, Node node) {
        if (!(node instanceof ScalarNode scalar) || node.getTag().equals(Tag.NULL)) {
            addTypeError(subject.get(), node, "a string");
            return Optional.empty();
        }
        if (!Utf16.isWellFormed(scalar.getValue())) {
            addTypeError(subject.get(), node, "text without a lone surrogate");
            return Optional.empty();
        }
        return Optional.of(new Scalar(key, scalar.getValue(), positionOf(node), errors));
    }

    /** Records a type error unless the value has the expected type. Returns true if the type is correct. */
    private boolean checkType(boolean hasExpectedType, String key, Node value, String expected) {
        if (!hasExpectedType) {
            addTypeError(key, value, expected);
        }
        return hasExpectedType;
    }

    private void addTypeError(String subject, Node value, String expected) {
        errors.add(positionOf(value), subject + ": expected " + expected);
    }
}

package dev.quorumgate.common.yaml;

import dev.quorumgate.common.text.ValidationErrors;
import java.nio.file.Path;
import java.util.Optional;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;

/**
 * Parses YAML 1.1, as the Pushgateway does, into nodes with source positions. Never instantiates objects from tags.
 *
 * <p>Jackson's YAML module is unsuitable. Jackson stops at the first error and quotes the value, which may be a
 * password. It also reads YAML 1.2, where the value in {@code http2: off} is a string, and returns an alias's name
 * instead of resolving the alias.
 */
public final class YamlFile {
    private static final int NESTING_MAX = 20;
    private static final int VALUES_MAX = 50_000;
    private static final int REPEATED_SIZE_MAX = 256 << 10;

    // Measured. The position of a node retains the text around it.
    private static final int VALUE_BYTES = 150;
    private static final int CHARACTER_BYTES = 3;

    private YamlFile() {}

    /**
     * Parses a YAML document and returns its root mapping. Returns empty for an empty document. Records an error and
     * returns empty if the document is malformed or is not a mapping.
     */
    public static Optional<YamlMapping> parseRoot(
            String text, Path file, String exampleKey, ValidationErrors<SourcePosition> errors) {
        return parseRoot(text, file, exampleKey, errors, new BoundedYamlParser.Budget(VALUES_MAX, REPEATED_SIZE_MAX));
    }

    /** Parses a document within the given limits. */
    public static Optional<YamlMapping> parseRoot(
            String text,
            Path file,
            String exampleKey,
            ValidationErrors<SourcePosition> errors,
            BoundedYamlParser.Budget budget) {
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(Integer.MAX_VALUE); // the text is already in memory
        options.setNestingDepthLimit(NESTING_MAX);
        options.setMaxAliasesForCollections(Integer.MAX_VALUE); // their size is limited instead
        try {
            Node node = BoundedYamlParser.newComposer(text, options, budget).getSingleNode();
            if (node == null || node.getTag().equals(Tag.NULL)) {
                return Optional.empty();
            }
            if (node instanceof MappingNode mapping) {
                return Optional.of(new YamlMapping(file, mapping, errors));
            }
            errors.add(
                    SourcePosition.of(file, node.getStartMark()), "expected a mapping, such as '" + exampleKey + ":'");
        } catch (BoundedYamlParser.TooLargeException e) {
            errors.add(SourcePosition.of(file, e.getProblemMark()), e.getProblem());
        } catch (MarkedYAMLException e) {
            errors.add(
                    e.getProblemMark() == null
                            ? SourcePosition.startOf(file)
                            : SourcePosition.of(file, e.getProblemMark()),
                    "this is not valid YAML: " + describeError(e) + describeNoBreakSpace(text, file));
        } catch (ReaderException e) {
            errors.add(
                    toSourcePosition(text, e.getPosition(), file),
                    "this is not valid YAML: the character U+%04X is not allowed".formatted(e.getCodePoint()));
        } catch (YAMLException e) {
            errors.add(SourcePosition.startOf(file), "this is not valid YAML: it is too large or nested too deeply");
        }
        return Optional.empty();
    }

    /**
     * Estimates the memory that {@link #parseRoot} needs for a document, without building its nodes. Like that method,
     * stops at a syntax error, or after the given number of keys and values.
     */
    public static long estimateParsedBytes(String text, int valuesMax) {
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(Integer.MAX_VALUE);
        Parser parser = new ParserImpl(new StreamReader(text), options);
        long values = 0;
        try {
            while (values < valuesMax && !parser.checkEvent(Event.ID.StreamEnd)) {
                values += parser.getEvent() instanceof NodeEvent ? 1 : 0;
            }
        } catch (YAMLException e) {
            // parseRoot reports the error
        }
        return values * VALUE_BYTES + (long) text.length() * CHARACTER_BYTES;
    }

    /**
     * Returns a human-readable message for a YAML syntax error. The parser quotes at most one character or an alias
     * name. Alias names are omitted, because an unquoted secret can look like an alias.
     */
    private static String describeError(MarkedYAMLException e) {
        String problem = String.valueOf(e.getProblem());
        if (problem.equals("but found another document")) {
            return "expected one document, and '---' starts a second one";
        }
        if (problem.startsWith("expected <block end>")) {
            return problem + "; check the indentation, and that a list does not follow '[]'";
        }
        if (problem.startsWith("found character '@'")) {
            return "a value must not start with @; put it in quotes";
        }
        return problem.startsWith("found undefined alias") || "while scanning an alias".equals(e.getContext())
                ? "a value that starts with * refers to an anchor that does not exist; put it in quotes"
                : problem.replaceAll("[\\p{Cntrl}\\x{85}\\x{2028}\\x{2029}]", "?"); // may quote one character
    }

    /** Text that was copied from a web page can have this character, which looks like a space but is none in YAML. */
    private static String describeNoBreakSpace(String text, Path file) {
        int offset = text.indexOf('\u00a0');
        return offset < 0
                ? ""
                : "; line " + toSourcePosition(text, offset, file).line() + " has a no-break space";
    }

    private static SourcePosition toSourcePosition(String text, int offset, Path file) {
        String prefix = text.substring(0, Math.min(text.length(), offset));
        int line = (int) prefix.chars().filter(each -> each == '\n').count();
        return new SourcePosition(file, line + 1, prefix.length() - prefix.lastIndexOf('\n'));
    }
}

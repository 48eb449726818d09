package dev.quorumgate.common.yaml;

import dev.quorumgate.common.text.ValidationErrors;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.Optional;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.ReaderException;

/**
 * Parses YAML 1.1, like the Pushgateway, into nodes that know their positions. It creates no objects from tags.
 *
 * <p>Jackson's YAML module cannot replace it. It stops at the first mistake and quotes the value, which may be a password.
 * It reads YAML 1.2, in which {@code http2: off} is a text, and it takes an alias for the text of its name.
 */
public final class YamlFile {
    private static final int NESTING_MAX = 20;

    private YamlFile() {}

    /** The mapping at the top of the file. Empty if the file is empty, or if it has something else, which is a mistake. */
    public static Optional<YamlMapping> root(
            String text, Path file, String exampleKey, ValidationErrors<SourcePosition> problems) {
        LoaderOptions options = new LoaderOptions();
        options.setNestingDepthLimit(NESTING_MAX);
        try {
            Node node = new Yaml(options).compose(new StringReader(text));
            if (node == null || node.getTag().equals(Tag.NULL)) {
                return Optional.empty();
            }
            if (node instanceof MappingNode mapping) {
                return Optional.of(new YamlMapping(file, mapping, problems));
            }
            problems.add(
                    SourcePosition.of(file, node.getStartMark()), "expected a mapping, such as '" + exampleKey + ":'");
        } catch (MarkedYAMLException e) {
            problems.add(
                    e.getProblemMark() == null
                            ? SourcePosition.beginOf(file)
                            : SourcePosition.of(file, e.getProblemMark()),
                    "this is not valid YAML: " + reason(e));
        } catch (ReaderException e) {
            problems.add(
                    placeOf(text, e.getPosition(), file),
                    "this is not valid YAML: the character U+%04X is not allowed".formatted(e.getCodePoint()));
        } catch (YAMLException e) {
            problems.add(SourcePosition.beginOf(file), "this is not valid YAML: it is too large or nested too deeply");
        }
        return Optional.empty();
    }

    /**
     * The message of the parser. It quotes at most a character, or the name of an alias, which an unquoted secret may look
     * like.
     */
    private static String reason(MarkedYAMLException e) {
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
                : problem.replaceAll("[\\p{Cntrl}\\x{85}\\x{2028}\\x{2029}]", "?"); // it may quote one character
    }

    private static SourcePosition placeOf(String text, int position, Path file) {
        String before = text.substring(0, Math.min(text.length(), position));
        int line = (int) before.chars().filter(each -> each == '\n').count();
        return new SourcePosition(file, line + 1, before.length() - before.lastIndexOf('\n'));
    }
}

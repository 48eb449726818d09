package dev.quorumgate.common.yaml;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.comments.CommentLine;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionEndEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * A YAML parser that stops before a small document grows large in memory. Each value takes hundreds of bytes, and
 * whoever reads the document processes an anchor's value again for each alias. SnakeYAML limits only the number of
 * aliases of lists and mappings. Single-use.
 */
public final class BoundedYamlParser extends ParserImpl {
    /** The size of a value apart from its text, in characters. Aliases of empty values have a cost too. */
    private static final int VALUE_SIZE = 16;

    /** Thrown when a document exceeds a limit. The problem names the limit, and quotes nothing from the document. */
    public static final class TooLargeException extends MarkedYAMLException {
        private static final long serialVersionUID = 1L;

        private TooLargeException(String problem, Event event) {
            super(null, null, problem, event.getStartMark());
        }
    }

    /** The limits of one or more files together, and how much of them the files have used. Not thread-safe. */
    public static final class Budget {
        private final int valuesMax;
        private final int repeatedSizeMax;
        private int values;
        private long repeatedSize;

        /**
         * Creates an unused budget.
         *
         * @param valuesMax the maximum number of keys, scalars, lists, mappings and aliases
         * @param repeatedSizeMax the maximum number of characters that all aliases together stand for
         */
        public Budget(int valuesMax, int repeatedSizeMax) {
            this.valuesMax = valuesMax;
            this.repeatedSizeMax = repeatedSizeMax;
        }

        public boolean isExceeded() {
            return values > valuesMax || repeatedSize > repeatedSizeMax;
        }
    }

    /** A value whose end has not been read yet. */
    private record OpenValue(Optional<String> anchor, long sizeBefore) {}

    private final Budget budget;
    private final Deque<OpenValue> openValues = new ArrayDeque<>();
    private final Map<String, Long> sizeByAnchor = new HashMap<>();
    private long size;

    private BoundedYamlParser(String text, LoaderOptions options, Budget budget) {
        super(new StreamReader(text), options);
        this.budget = budget;
    }

    /** Returns a composer that throws {@link TooLargeException} for a document beyond the budget. */
    public static Composer newComposer(String text, LoaderOptions options, Budget budget) {
        return new CompactComposer(new BoundedYamlParser(text, options, budget), options);
    }

    /** Reduces the memory of scalars, which otherwise keep their own copy of each key, and two positions. */
    private static final class CompactComposer extends Composer {
        private final Map<String, String> texts = new HashMap<>();

        CompactComposer(BoundedYamlParser parser, LoaderOptions options) {
            super(parser, new Resolver(), options);
        }

        @Override
        protected Node composeScalarNode(@Nullable String anchor, List<CommentLine> comments) {
            ScalarNode node = (ScalarNode) super.composeScalarNode(anchor, comments);
            String text = texts.computeIfAbsent(node.getValue(), Function.identity());
            return anchor != null
                    ? node
                    : new ScalarNode(
                            node.getTag(), text, node.getStartMark(), node.getStartMark(), node.getScalarStyle());
        }
    }

    @Override
    public Event getEvent() {
        Event event = super.getEvent();
        if (event instanceof NodeEvent && ++budget.values > budget.valuesMax) {
            throw new TooLargeException(
                    "there are more than " + budget.valuesMax + " keys and values up to here", event);
        }
        if (event instanceof AliasEvent alias) {
            repeat(alias);
        } else if (event instanceof NodeEvent value) {
            open(value);
        }
        if (event instanceof ScalarEvent || event instanceof CollectionEndEvent) {
            OpenValue value = openValues.pop();
            value.anchor.ifPresent(anchor -> sizeByAnchor.merge(anchor, size - value.sizeBefore, Math::max));
        }
        return event;
    }

    private void open(NodeEvent value) {
        openValues.push(new OpenValue(Optional.ofNullable(value.getAnchor()), size));
        size += VALUE_SIZE
                + (value instanceof ScalarEvent scalar ? scalar.getValue().length() : 0);
    }

    private void repeat(AliasEvent alias) {
        if (openValues.stream().anyMatch(value -> value.anchor.equals(Optional.of(alias.getAnchor())))) {
            throw new TooLargeException("an alias must not be inside the value of its anchor", alias);
        }
        // The composer reports an unknown anchor.
        long aliasSize = sizeByAnchor.getOrDefault(alias.getAnchor(), 0L);
        size += aliasSize;
        budget.repeatedSize += aliasSize;
        if (budget.isExceeded()) {
            throw new TooLargeException(
                    "the aliases up to here repeat more than " + budget.repeatedSizeMax
                            + " characters; use fewer aliases, or shorter values",
                    alias);
        }
    }
}

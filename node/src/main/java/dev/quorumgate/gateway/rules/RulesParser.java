package dev.quorumgate.gateway.rules;

import dev.quorumgate.cluster.alarms.RulesSizeEstimator;
import dev.quorumgate.cluster.model.HeapBudgets.RulesBudget;
import dev.quorumgate.common.text.ValidationErrors;
import dev.quorumgate.common.yaml.BoundedYamlParser;
import dev.quorumgate.common.yaml.SourcePosition;
import dev.quorumgate.common.yaml.YamlFile;
import dev.quorumgate.common.yaml.YamlMapping;
import dev.quorumgate.state.rules.FailureCondition;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.SourceLines;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.LabelMatcher;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Parses and validates a rules document, which {@code docs/reference/rules.md} describes, and enforces its limits. */
public final class RulesParser {
    private static final int RULES_MAX = 10_000;
    private static final int GRANTS_MAX = 2000;
    private static final int VALUES_MAX = 300_000;
    private static final int REPEATED_SIZE_MAX = 2 << 20;

    /**
     * Limits the patterns of all selectors and conditions to about 10 MB. See {@link LabelMatcher#estimatePatternSize}.
     */
    private static final int PATTERNS_SIZE_MAX = 200_000;

    // These two bound the work of a push, which is matched against its group's candidates and its user's grants.
    private static final int CANDIDATES_MAX = 1000;
    private static final int PROGRAM_SIZE_MAX = 5000;

    /** The YAML nodes of a file and the rules so far may take this multiple of the budget, which leaves a margin. */
    private static final int PARSING_COPIES = 4;

    private static final int ERRORS_MAX = 50;
    private static final String RULES = "rules";
    private static final String ACCESS = "access";
    private static final String PATTERNS_TOO_LARGE =
            "the regular expressions are too large in total; use fewer or simpler ones";

    /** The rules or the grants of all files so far. Beyond the heap budget, only their lines are kept. */
    private record Entries<T>(
            String key,
            int countMax,
            ToLongFunction<T> size,
            Function<T, Stream<GroupSelector>> selectors,
            List<T> values,
            List<Place> places) {
        Entries(String key, int countMax, ToLongFunction<T> size, Function<T, Stream<GroupSelector>> selectors) {
            this(key, countMax, size, selectors, new ArrayList<>(), new ArrayList<>());
        }

        long estimatePatternSize(T value) {
            return selectors
                    .apply(value)
                    .flatMap(selector -> selector.matchers().stream())
                    .mapToLong(LabelMatcher::estimatePatternSize)
                    .sum();
        }

        List<SourceLines.Line> lines() {
            return places.stream()
                    .map(place -> new SourceLines.Line(place.file, place.position.line()))
                    .toList();
        }
    }

    private record Place(String file, SourcePosition position) {
        RulesError toError(String message) {
            return RulesError.inFile(file, position + ": " + message);
        }
    }

    private interface Confiner<T> {
        T confine(T entry, GroupSelector scope) throws Scopes.OutOfScopeException;
    }

    private final BoundedYamlParser.Budget budget = new BoundedYamlParser.Budget(VALUES_MAX, REPEATED_SIZE_MAX);
    private final Entries<Rule> rules =
            new Entries<>(RULES, RULES_MAX, RulesSizeEstimator::ofRule, RulesParser::listSelectors);
    private final Entries<Grant> grants =
            new Entries<>(ACCESS, GRANTS_MAX, RulesSizeEstimator::ofGrant, grant -> Stream.of(grant.selector()));
    private final Set<RulesError> errorLines = new LinkedHashSet<>();
    private final RulesBudget heap;
    private long estimatedBytes;
    private long yamlBytes;
    private long parsingBytesPeak;
    private long patternsSize;
    private boolean isTooLarge;

    private RulesParser(RulesBudget heap) {
        this.heap = heap;
    }

    public static Rules parse(String text) throws InvalidRulesException {
        return parse(text, RulesBudget.UNLIMITED);
    }

    /**
     * Parses a document within a heap budget. Only one is parsed at a time, because the largest takes tens of megabytes
     * meanwhile.
     *
     * @throws RulesTooLargeException if the rules exceed the budget
     */
    public static synchronized Rules parse(String text, RulesBudget heap) throws InvalidRulesException {
        return new RulesParser(heap).parseDocument(text);
    }

    private Rules parseDocument(String text) throws InvalidRulesException {
        if (text.getBytes(StandardCharsets.UTF_8).length > RulesText.BYTES_MAX) {
            throw new InvalidRulesException("1:1: the rules have more than " + RulesText.BYTES_MAX + " bytes");
        }
        estimatedBytes = RulesSizeEstimator.ofText(text);
        List<RulesText.Part> parts = RulesText.split(text);
        Scopes scopes =
                new Scopes(parts.stream().map(RulesText.Part::file).collect(Collectors.toCollection(TreeSet::new)));
        for (RulesText.Part part : parts) {
            if (!isTooLarge && !budget.isExceeded() && errorLines.size() < ERRORS_MAX) {
                parseFile(part, scopes);
            }
        }
        throwIfInvalid();
        errorLines.addAll(scopes.checkFiles());
        throwIfInvalid();
        applyScopes(rules, scopes, Scopes::confine);
        applyScopes(grants, scopes, Scopes::confine);
        checkScopedAccess(scopes);
        throwIfInvalid();
        Rules parsed = new Rules(
                text, rules.values, grants.values, new SourceLines(rules.lines(), grants.lines(), scopes.byFile()));
        checkWorkOfPush(parsed);
        return parsed;
    }

    private void throwIfInvalid() throws InvalidRulesException {
        if (!errorLines.isEmpty()) {
            throw new InvalidRulesException(
                    errorLines.stream().limit(ERRORS_MAX).toList());
        }
        RulesTooLargeException.throwIfExceeded(estimatedBytes, heap);
        RulesTooLargeException.throwIfExceeded(parsingBytesPeak / PARSING_COPIES, heap.besideStoredRules());
    }

    private <T> void applyScopes(Entries<T> entries, Scopes scopes, Confiner<T> confiner) {
        for (int i = 0;
                i < entries.values.size() && errorLines.size() < ERRORS_MAX && patternsSize <= PATTERNS_SIZE_MAX;
                i++) {
            Place place = entries.places.get(i);
            T written = entries.values.get(i);
            try {
                T confined = confiner.confine(written, scopes.scopeOf(place.file));
                entries.values.set(i, confined);
                estimatedBytes += entries.size.applyAsLong(confined) - entries.size.applyAsLong(written);
                patternsSize += entries.estimatePatternSize(confined) - entries.estimatePatternSize(written);
            } catch (Scopes.OutOfScopeException e) {
                errorLines.add(place.toError(String.valueOf(e.getMessage())));
            }
            if (patternsSize > PATTERNS_SIZE_MAX) {
                errorLines.add(place.toError("with the scopes, " + PATTERNS_TOO_LARGE));
            }
        }
    }

    /**
     * Two kinds of access entry affect all clients, which is more than a file with a scope may do. The first entry
     * closes all groups, and the first that lets anonymous clients read ends the challenge for a password.
     */
    private void checkScopedAccess(Scopes scopes) {
        requireUnrestrictedPrecedent(
                scopes,
                any -> true,
                "would lock out the clients of all other groups; the file that sets the scopes needs an access section first");
        requireUnrestrictedPrecedent(
                scopes,
                grant -> grant.user().equals(Grant.ANONYMOUS) && grant.allows(Permission.SCRAPE),
                "would open the web UI and scrapes to clients without credentials; the file that sets the scopes needs such an entry first");
    }

    private void requireUnrestrictedPrecedent(Scopes scopes, Predicate<Grant> kind, String effect) {
        List<Place> places = IntStream.range(0, grants.values.size())
                .filter(i -> kind.test(grants.values.get(i)))
                .mapToObj(grants.places::get)
                .toList();
        if (!places.isEmpty()
                && places.stream()
                        .noneMatch(
                                place -> scopes.scopeOf(place.file).matchers().isEmpty())) {
            errorLines.add(places.get(0).toError("access: this entry " + effect));
        }
    }

    private void parseFile(RulesText.Part part, Scopes scopes) {
        yamlBytes = YamlFile.estimateParsedBytes(part.text(), VALUES_MAX);
        // Rules take at least about half as much memory as their nodes.
        boolean isMeasurable = canSpare(yamlBytes + yamlBytes / 2);
        estimatedBytes += isMeasurable ? 0 : yamlBytes * 3 / 4; // enough for most kinds of rules
        if (!fitsWhileParsing()) {
            // The document will be rejected. The remaining files are only measured, to name the heap that it needs.
            rules.values.clear();
            grants.values.clear();
        }
        if (!isMeasurable) {
            return;
        }
        ValidationErrors<SourcePosition> errors = new ValidationErrors<>();
        Optional<YamlMapping> parsed = YamlFile.parseRoot(part.text(), SourcePosition.UNNAMED, RULES, errors, budget);
        if (parsed.isEmpty() && errors.isEmpty()) {
            errors.add("1:1: the file is empty; to remove all " + (part.file().isEmpty() ? "" : "its ")
                    + "rules, write 'rules: []'");
        }
        parsed.ifPresent(root -> {
            root.validateKeys(List.of(RULES, ACCESS, Scopes.KEY));
            scopes.read(part.file(), root);
            parseEntries(root, part, errors, rules, EntryParser::parseRule);
            parseEntries(root, part, errors, grants, EntryParser::parseGrant);
            if (root.hasList(ACCESS) && root.readMappings(ACCESS).isEmpty()) {
                root.reject(
                        ACCESS, "expected at least one user; to allow everything, remove the section and pass --yes");
            }
        });
        errors.errors().forEach(line -> errorLines.add(RulesError.inFile(part.file(), line)));
    }

    /** Parses a file's rules or grants. Stops early in an invalid document, to compile no further patterns. */
    private <T> void parseEntries(
            YamlMapping root,
            RulesText.Part part,
            ValidationErrors<SourcePosition> errors,
            Entries<T> entries,
            Function<YamlMapping, T> parser) {
        List<YamlMapping> mappings = root.readMappings(entries.key);
        int count = entries.places.size() + mappings.size();
        if (count > entries.countMax) {
            isTooLarge = true;
            root.reject(
                    entries.key,
                    "expected at most " + entries.countMax + " entries"
                            + (part.file().isEmpty() ? "" : " in all files")
                            + ", got " + count
                            + (entries.key.equals(RULES) ? "; jobs can also send their schedules in their pings" : ""));
        }
        for (int i = 0; i < mappings.size() && !isTooLarge && errors.errors().size() < ERRORS_MAX; i++) {
            YamlMapping mapping = mappings.get(i);
            T value = parser.apply(mapping);
            estimatedBytes += entries.size.applyAsLong(value);
            if (fitsWhileParsing()) {
                entries.values.add(value);
            }
            entries.places.add(new Place(part.file(), mapping.position()));
            patternsSize += entries.estimatePatternSize(value);
            if (patternsSize > PATTERNS_SIZE_MAX) {
                isTooLarge = true;
                root.reject(entries.key, PATTERNS_TOO_LARGE);
            }
        }
    }

    private boolean fitsWhileParsing() {
        parsingBytesPeak = Math.max(parsingBytesPeak, yamlBytes + estimatedBytes);
        return canSpare(parsingBytesPeak);
    }

    private boolean canSpare(long bytes) {
        return bytes / PARSING_COPIES <= heap.besideStoredRules().bytesMax();
    }

    private static Stream<GroupSelector> listSelectors(Rule rule) {
        return Stream.concat(
                Stream.of(rule.selector()),
                rule.failedWhen().orElse(List.of()).stream().map(FailureCondition::labels));
    }

    private void checkWorkOfPush(Rules parsed) throws InvalidRulesException {
        String advice = "; start each pattern with text that differs between teams, as in job=~\"etl-.*\"";
        if (boundWorkOfPush(parsed, GroupSelector::programSize) > PROGRAM_SIZE_MAX) {
            throw new InvalidRulesException(
                    "1:1: the regular expressions that may apply to one push are too large in total" + advice);
        }
        if (boundWorkOfPush(parsed, any -> 1) > CANDIDATES_MAX) {
            throw new InvalidRulesException(
                    "1:1: more than " + CANDIDATES_MAX + " rules and access entries may apply to one push" + advice);
        }
    }

    private static long boundWorkOfPush(Rules parsed, ToLongFunction<GroupSelector> cost) {
        ToLongFunction<String> ofUser = user ->
                parsed.grantsOf(user).map(index -> index.boundCost(cost)).orElse(0L);
        return parsed.index().boundCost(cost)
                + ofUser.applyAsLong(Grant.EVERYONE)
                + parsed.access().stream()
                        .map(Grant::user)
                        .filter(user -> !user.equals(Grant.EVERYONE))
                        .distinct()
                        .mapToLong(ofUser)
                        .max()
                        .orElse(0);
    }
}

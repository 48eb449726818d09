package dev.quorumgate.state.select;

import static dev.quorumgate.state.select.LabelMatcher.Operator.MATCHES;
import static dev.quorumgate.state.select.LabelMatcher.Operator.NOT_MATCHES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.google.re2j.Pattern;
import dev.quorumgate.state.select.GlobPattern.Verdict;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: string comparisons decide common patterns, and never disagree with RE2J, because members would diverge. */
class GlobPatternTest {
    private static final int PATTERNS_PER_SEED = 300;

    /** Few characters, so that values often match. Includes the Kelvin sign and the long s, which fold to ASCII. */
    private static final List<String> CHARACTERS =
            split("a a a a b b b A A B k s - . \n \r \0 1 ä Ä \u212a \u017f \ud83d\ude00 \ud83d\ude01 ] } $");

    private static final List<String> ATOMS = split(
            ".* .* .* .* .+ .+ . \\. \\- \\$ \\| \\\\ \\_ \\n ^ $ [Aa] [Aa] [Ää] [a-b] [^a] [.] [|)] [\\]] [a-] \\d \\w \\W \\b \\z");
    private static final List<String> RARE_ATOMS =
            split("(?i) (?-s) (?m) (?U) []a] [^]a] [[:alpha:]] [[] \\Qa.\\E \\x61 \\141 \\pL \\p{Lu} { {,2} a{01} ( )");
    private static final List<String> GROUP_STARTS = split("( ( ( ( (?: (?: (?: (?i: (?P<n>");
    private static final List<String> REPETITIONS = split("? ? ? * + *? +? ?? {0} {1} {2} {1,} {0,2}");

    @ParameterizedTest(name = "{0} on {1}")
    @CsvSource(delimiter = ';', textBlock = """
            etl-.*                  ; etl-daily         ; MATCH
            etl-.*                  ; backup            ; NO_MATCH
            .*-prod                 ; db-prod           ; MATCH
            .*\\.team7\\..*         ; a.team7.org       ; MATCH
            .*\\.team7\\..*         ; a.team77.org      ; NO_MATCH
            ETL|Backup              ; Backup            ; MATCH
            (db|web)-(eu|us)-.*     ; web-eu-1          ; MATCH
            (?:db|web)-.+           ; db-               ; NO_MATCH
            .+                      ; ''                ; NO_MATCH
            .*                      ; ''                ; MATCH
            ^db(:9100)?$            ; db                ; MATCH
            münchen-.*              ; münchen-1         ; MATCH
            host-[0-9]+             ; db-1              ; NO_MATCH
            host-[0-9]+             ; host-1            ; UNDECIDED
            \\w+.example.org:\\d{4} ; a.example.com:9100; NO_MATCH
            (?i)Backup.*            ; ETL               ; NO_MATCH
            (?i)Backup.*            ; BACKUP            ; UNDECIDED
            """)
    void decidesCommonPatterns(String pattern, String value, Verdict verdict) {
        assertThat(new GlobPattern(pattern).test(value)).isEqualTo(verdict);
    }

    /** RE2J merges the alternatives of the first four patterns wrongly, and stored results depend on that. */
    @ParameterizedTest
    @ValueSource(
            strings = {"[Aa]b|A.", "A.|[Aa]b", "(?:A|a)b|A.", "[Ää]b|Ä.", "(?i)k|s", ".+.+", ".+.*.+a", "a.*a", ""})
    void agreesWithRe2jOnAllShortValues(String pattern) throws InvalidSelectorException {
        List<String> values = new ArrayList<>(List.of(""));
        CHARACTERS.forEach(first -> {
            values.add(first);
            CHARACTERS.forEach(second -> values.add(first + second));
        });

        assertAgreement(pattern, values);
    }

    @Test
    void agreesWithRe2jOnRandomPatterns() {
        Map<Verdict, Integer> verdicts = new EnumMap<>(Verdict.class);
        for (int seed = 0; seed < Integer.getInteger("seeds", 30); seed++) {
            Random random = new Random(seed);
            for (int i = 0; i < PATTERNS_PER_SEED; i++) {
                String pattern = (random.nextInt(8) == 0 ? "(?i)" : "") + randomAlternatives(random, 2);
                List<String> values = randomValues(random, pattern);
                try {
                    assertAgreement(pattern, values);
                } catch (InvalidSelectorException e) {
                    continue;
                }
                GlobPattern globs = new GlobPattern(pattern);
                values.forEach(value -> verdicts.merge(globs.test(value), 1, Integer::sum));
            }
        }

        assertThat(verdicts)
                .hasSize(3)
                .allSatisfy((verdict, count) -> assertThat(count).isGreaterThan(1000));
    }

    @Test
    void leavesExponentialCombinationsToRe2j() throws InvalidSelectorException {
        String pattern = "(a|b)".repeat(100);

        assertThat(new GlobPattern(pattern).test("ab".repeat(50))).isEqualTo(Verdict.UNDECIDED);
        assertAgreement(pattern, List.of("ab".repeat(50), "ab".repeat(49), "c"));
    }

    private static void assertAgreement(String pattern, List<String> values) throws InvalidSelectorException {
        LabelMatcher matcher = LabelMatcher.of("a", MATCHES, pattern);
        LabelMatcher negated = LabelMatcher.of("a", NOT_MATCHES, pattern);
        Pattern reference = Pattern.compile(pattern, Pattern.DOTALL);
        for (String value : values) {
            boolean expected = reference.matches(value);
            if (matcher.matches(value) != expected
                    || negated.matches(value) == expected
                    || !(expected ? matcher : negated).mayMatch(value)) {
                fail("RE2J returns %s for the pattern <%s> and the value <%s>", expected, pattern, value);
            }
        }
    }

    private static String randomAlternatives(Random random, int depth) {
        StringBuilder pattern = new StringBuilder();
        for (int alternatives = 1 + random.nextInt(3); alternatives > 0; alternatives--) {
            for (int atoms = random.nextInt(5); atoms > 0; atoms--) {
                int kind = random.nextInt(40);
                if (kind < 5 && depth > 0) {
                    pattern.append(pick(random, GROUP_STARTS))
                            .append(randomAlternatives(random, depth - 1))
                            .append(')');
                } else {
                    pattern.append(pick(random, kind == 5 ? RARE_ATOMS : kind < 18 ? ATOMS : CHARACTERS));
                }
                pattern.append(random.nextInt(8) == 0 ? pick(random, REPETITIONS) : "");
            }
            pattern.append(alternatives > 1 ? "|" : "");
        }
        return pattern.toString();
    }

    /** Returns random values, and values that are pieces of the pattern with some characters dropped or replaced. */
    private static List<String> randomValues(Random random, String pattern) {
        List<String> values = new ArrayList<>(List.of("", "\n", "\ud83d", "a\ude00"));
        String[] pieces = pattern.split("\\|", -1);
        for (int i = 0; i < 15; i++) {
            StringBuilder arbitrary = new StringBuilder();
            random.ints(random.nextInt(5)).forEach(any -> arbitrary.append(pick(random, CHARACTERS)));
            StringBuilder similar = new StringBuilder();
            pieces[random.nextInt(pieces.length)].codePoints().forEach(c -> {
                if (random.nextInt(c == '.' ? 2 : 12) == 0) {
                    similar.append(pick(random, CHARACTERS));
                } else if (".*+?()[]\\^:".indexOf(c) < 0 && random.nextInt(12) > 0) {
                    similar.appendCodePoint(c);
                }
            });
            values.addAll(List.of(arbitrary.toString(), similar.toString()));
        }
        return values;
    }

    private static String pick(Random random, List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static List<String> split(String words) {
        return List.of(words.split(" ", -1));
    }
}

package dev.quorumgate.differential;

import dev.quorumgate.differential.wire.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The pushed metrics of a text scrape, normalized for comparison. Push times become a placeholder, and a family's
 * metrics are sorted by their labels. The lines of each metric keep their order.
 *
 * @param status the scrape's HTTP status
 * @param families the families by name, or empty unless the status is 200
 */
record Exposition(int status, Map<String, Family> families) {
    private static final Pattern INTERNAL_METRIC =
            Pattern.compile("(go|process|promhttp|pushgateway|jvm|quorumgate)_.*|" + GatewayPair.BARRIER);
    private static final Pattern NONZERO_PUSH_TIME =
            Pattern.compile("^(push_(?:failure_)?time_seconds\\{[^\\n]*}) (?!0$).*");
    private static final Pattern LE_OR_QUANTILE_LABEL = Pattern.compile("[,{](?:le|quantile)=\"[^\"]*\"(?=} )");

    /**
     * The lines of one metric family in a scrape.
     *
     * @param help the whole HELP line, or empty if the family has none
     */
    record Family(String help, String type, List<String> samples) {}

    /** Returns whether a family name may belong to a gateway's own metrics or to the test's barrier metric. */
    static boolean isInternalMetric(String name) {
        return INTERNAL_METRIC.matcher(name).matches();
    }

    static Exposition of(Reply scrape) {
        Map<String, Family> families = new TreeMap<>();
        if (scrape.status() == 200) {
            LineParser parser = new LineParser(families);
            // String.lines() would treat carriage returns in label values as line breaks.
            for (String line : scrape.text().split("\n", -1)) {
                parser.parseLine(line);
            }
            parser.finish();
        }
        return new Exposition(scrape.status(), families);
    }

    /** Returns a copy without HELP lines, which the Pushgateway chooses nondeterministically. */
    Exposition withoutHelp() {
        Map<String, Family> stripped = new TreeMap<>(families);
        stripped.replaceAll((name, family) -> new Family("", family.type(), family.samples()));
        return new Exposition(status, stripped);
    }

    Map<String, String> helpLines() {
        return families.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, each -> each.getValue().help()));
    }

    /** Describes the families that differ between the two scrapes, as each gateway exposes them. */
    static String describeDifference(Exposition quorumgate, Exposition pushgateway) {
        if (quorumgate.status != pushgateway.status) {
            return "Quorumgate is " + quorumgate.status + ", the Pushgateway's " + pushgateway.status;
        }
        List<String> descriptions = new ArrayList<>();
        Map<String, Family> allFamilies = new TreeMap<>(quorumgate.families);
        allFamilies.putAll(pushgateway.families);
        for (String name : allFamilies.keySet()) {
            Family quorumgateFamily = quorumgate.families.get(name);
            Family pushgatewayFamily = pushgateway.families.get(name);
            if (quorumgateFamily == null || pushgatewayFamily == null || !quorumgateFamily.equals(pushgatewayFamily)) {
                descriptions.add("Quorumgate: " + quorumgateFamily + "\n    Pushgateway: " + pushgatewayFamily);
            }
        }
        return String.join("\n    ", descriptions);
    }

    private static final class LineParser {
        private final Map<String, Family> families;
        private String name = "";
        private String help = "";
        private String type = "";
        private List<String> samples = new ArrayList<>();

        LineParser(Map<String, Family> families) {
            this.families = families;
        }

        void parseLine(String line) {
            if (line.startsWith("# HELP ")) {
                startFamily(parseFamilyName(line));
                help = line;
            } else if (line.startsWith("# TYPE ")) {
                String familyName = parseFamilyName(line);
                if (!familyName.equals(name) || !type.isEmpty()) {
                    startFamily(familyName);
                }
                type = line;
            } else if (!line.isEmpty()) {
                samples.add(NONZERO_PUSH_TIME.matcher(line).replaceFirst("$1 TIME"));
            }
        }

        void finish() {
            startFamily("");
        }

        private void startFamily(String nextName) {
            samples.removeIf(line -> line.contains("job=\"" + GatewayPair.BARRIER + "\""));
            if (!samples.isEmpty() && !INTERNAL_METRIC.matcher(name).matches()) {
                samples.sort(Comparator.comparing(this::sortKey));
                Family family = new Family(help, type, List.copyOf(samples));
                Family duplicate = families.putIfAbsent(name, family);
                if (duplicate != null) {
                    families.put(name, new Family("two families of one name", duplicate.toString(), family.samples()));
                }
            }
            name = nextName;
            help = "";
            type = "";
            samples = new ArrayList<>();
        }

        private String sortKey(String line) {
            boolean isDistribution = type.endsWith(" histogram") || type.endsWith(" summary");
            if (!isDistribution) {
                return line;
            }
            int labelsStart = line.indexOf('{');
            int valueStart = line.lastIndexOf(' ');
            return LE_OR_QUANTILE_LABEL
                    .matcher(line.substring(Math.max(0, labelsStart), valueStart) + " ")
                    .replaceFirst("");
        }

        private static String parseFamilyName(String comment) {
            String rest = comment.substring("# HELP ".length());
            if (!rest.startsWith("\"")) {
                return rest.split(" ", 2)[0];
            }
            int end = 1;
            while (end < rest.length() && rest.charAt(end) != '"') {
                end += rest.charAt(end) == '\\' ? 2 : 1;
            }
            return rest.substring(0, Math.min(rest.length(), end + 1));
        }
    }
}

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
    private static final Pattern OWN =
            Pattern.compile("(go|process|promhttp|pushgateway|jvm|quorumgate)_.*|" + Pair.BARRIER);
    private static final Pattern SET_TIME = Pattern.compile("^(push_(?:failure_)?time_seconds\\{[^\\n]*}) (?!0$).*");
    private static final Pattern PART = Pattern.compile("[,{](?:le|quantile)=\"[^\"]*\"(?=} )");

    /**
     * The lines of one metric family in a scrape.
     *
     * @param help the whole HELP line, or empty if the family has none
     */
    record Family(String help, String type, List<String> samples) {}

    /** Returns whether a family name may belong to a gateway's own metrics or to the test's barrier metric. */
    static boolean isOwn(String name) {
        return OWN.matcher(name).matches();
    }

    static Exposition of(Reply scrape) {
        Map<String, Family> families = new TreeMap<>();
        if (scrape.status() == 200) {
            Reader reader = new Reader(families);
            // String.lines() would treat carriage returns in label values as line breaks.
            for (String line : scrape.text().split("\n", -1)) {
                reader.read(line);
            }
            reader.end();
        }
        return new Exposition(scrape.status(), families);
    }

    /** Returns a copy without HELP lines, which the Pushgateway chooses nondeterministically. */
    Exposition withoutHelp() {
        Map<String, Family> without = new TreeMap<>(families);
        without.replaceAll((name, family) -> new Family("", family.type(), family.samples()));
        return new Exposition(status, without);
    }

    Map<String, String> helps() {
        return families.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, each -> each.getValue().help()));
    }

    /** Describes the families that differ between the two scrapes, as each gateway exposes them. */
    static String difference(Exposition quorumgate, Exposition pushgateway) {
        if (quorumgate.status != pushgateway.status) {
            return "Quorumgate is " + quorumgate.status + ", the Pushgateway's " + pushgateway.status;
        }
        List<String> told = new ArrayList<>();
        Map<String, Family> all = new TreeMap<>(quorumgate.families);
        all.putAll(pushgateway.families);
        for (String name : all.keySet()) {
            Family here = quorumgate.families.get(name);
            Family there = pushgateway.families.get(name);
            if (here == null || there == null || !here.equals(there)) {
                told.add("Quorumgate: " + here + "\n    Pushgateway: " + there);
            }
        }
        return String.join("\n    ", told);
    }

    private static final class Reader {
        private final Map<String, Family> families;
        private String name = "";
        private String help = "";
        private String type = "";
        private List<String> samples = new ArrayList<>();

        Reader(Map<String, Family> families) {
            this.families = families;
        }

        void read(String line) {
            if (line.startsWith("# HELP ")) {
                begin(nameIn(line));
                help = line;
            } else if (line.startsWith("# TYPE ")) {
                String named = nameIn(line);
                if (!named.equals(name) || !type.isEmpty()) {
                    begin(named);
                }
                type = line;
            } else if (!line.isEmpty()) {
                samples.add(SET_TIME.matcher(line).replaceFirst("$1 TIME"));
            }
        }

        void end() {
            begin("");
        }

        private void begin(String next) {
            samples.removeIf(line -> line.contains("job=\"" + Pair.BARRIER + "\""));
            if (!samples.isEmpty() && !OWN.matcher(name).matches()) {
                samples.sort(Comparator.comparing(this::place));
                Family family = new Family(help, type, List.copyOf(samples));
                Family twice = families.putIfAbsent(name, family);
                if (twice != null) {
                    families.put(name, new Family("two families of one name", twice.toString(), family.samples()));
                }
            }
            name = next;
            help = "";
            type = "";
            samples = new ArrayList<>();
        }

        private String place(String line) {
            boolean parted = type.endsWith(" histogram") || type.endsWith(" summary");
            if (!parted) {
                return line;
            }
            int labels = line.indexOf('{');
            int value = line.lastIndexOf(' ');
            return PART.matcher(line.substring(Math.max(0, labels), value) + " ")
                    .replaceFirst("");
        }

        private static String nameIn(String comment) {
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

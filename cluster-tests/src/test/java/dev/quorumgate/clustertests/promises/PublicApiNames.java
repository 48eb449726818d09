package dev.quorumgate.clustertests.promises;

import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.differential.wire.Request;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the public names of a build that scripts and dashboards rely on: commands, flags, environment variables,
 * metrics and labels.
 */
final class PublicApiNames {
    private static final Pattern COMMAND = Pattern.compile("(?m)^  ([a-z][a-z-]*)  ");
    private static final Pattern OPTIONS = Pattern.compile("(?m)^ {2,6}(-[\\w.\\[\\]-]+(?:, -[\\w.-]+)*)");
    private static final Pattern VARIABLE = Pattern.compile("(QUORUMGATE_\\w+)");
    private static final Pattern TYPE = Pattern.compile("(?m)^# TYPE (.*)");
    private static final Pattern SERIES = Pattern.compile("(?m)^(\\w+)\\{(.*)");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"(?:[^\"\\\\]|\\\\.)*+\"");

    private PublicApiNames() {}

    /**
     * Returns each CLI command in the help output, alone and combined with each of its flags and environment variables,
     * as in {@code group delete --match}.
     */
    static Set<String> listCliNames(Installation installation) throws Exception {
        Set<String> names = new TreeSet<>();
        // Strip the descriptions, whose lines may start with another flag.
        addOptions(
                "serve", Shell.runChecked(installation.serveCommand("--help")).replaceAll("(?m)^ {6}.*", ""), names);
        addCommands(installation.cli(), "", installation.cli().usage(), names);
        return names;
    }

    /** Returns each node metric name, combined with its type and with each of its label names. */
    static Set<String> listMetricNames(Installation installation) throws IOException {
        String scrape = installation
                .sendChecked(Request.of("GET", "/metrics?collect[]=node"))
                .text();
        Set<String> names = new TreeSet<>(findAllMatches(TYPE, scrape));
        SERIES.matcher(scrape)
                .results()
                .forEach(series -> findAllMatches(LABEL, series.group(2))
                        .forEach(label -> names.add(series.group(1) + "{" + label + "}")));
        return names;
    }

    private static void addCommands(LoadedCli cli, String prefix, String help, Set<String> names)
            throws ReflectiveOperationException {
        int listStart = help.indexOf("Commands:");
        for (String word : findAllMatches(COMMAND, listStart < 0 ? "" : help.substring(listStart))) {
            String command = prefix + word;
            String commandHelp = cli.run((command + " --help").split(" ", -1)).out();
            names.add(command);
            addOptions(command, expandSharedFlags(cli, commandHelp), names);
            addCommands(cli, command + " ", commandHelp, names);
        }
    }

    /** Replaces the list of shared flags at the end of a help text with their full descriptions. */
    private static String expandSharedFlags(LoadedCli cli, String help) throws ReflectiveOperationException {
        String[] parts = help.split("Shared flags, .*", 2);
        if (parts.length == 1) {
            return help;
        }
        List<String> flagNames = List.of(parts[1].strip().split("\\s+", -1));
        return Stream.of(cli.sharedFlags().split("(?m)^(?= {2,6}-)", -1))
                .filter(flag -> findAllMatches(OPTIONS, flag).stream()
                        .anyMatch(spellings -> flagNames.contains(spellings.replace(", ", "/"))))
                .collect(Collectors.joining("", parts[0], ""));
    }

    private static void addOptions(String command, String help, Set<String> names) {
        Stream.concat(findAllMatches(OPTIONS, help).stream(), findAllMatches(VARIABLE, help).stream())
                .flatMap(spellings -> Stream.of(spellings.split(", ")))
                .forEach(name -> names.add(command + " " + name));
    }

    private static List<String> findAllMatches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(found -> found.group(1)).toList();
    }
}

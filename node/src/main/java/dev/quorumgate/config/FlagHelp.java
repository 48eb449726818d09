package dev.quorumgate.config;

import java.util.List;
import java.util.regex.Pattern;

/** Generates the flags section of {@code quorumgate serve --help}. */
public final class FlagHelp {
    /** Matches one line of help text, wrapped to 100 characters including the indent. */
    private static final Pattern WRAPPED_LINE = Pattern.compile("(.{1,94})( |$)");

    private static final String GENERAL_OPTIONS_HELP = """
              -h, --help
                  Show this help.
              --version
                  Show the version, the source revision and the Java version.
              @FILE
                  Read flags from a file, one per line.
            """;

    /** Describes a flag for shell tab completion. */
    public record Entry(String name, boolean isSwitch, boolean isPath, String help) {}

    private FlagHelp() {}

    public static List<Entry> entries() {
        return Flag.all().stream()
                .map(flag -> new Entry(flag.toString(), flag.isSwitch(), flag.isPath(), flag.help()))
                .toList();
    }

    /** Renders the help text, which lists each flag with its default, environment variable and description. */
    public static String render() {
        StringBuilder text = new StringBuilder();
        for (Flag flag : Flag.all()) {
            if (flag.isSwitch()) {
                text.append("  --[no-]").append(flag.flagName());
            } else {
                text.append("  ").append(flag).append('=');
                text.append(flag.defaultValue().isEmpty() ? "\"\"" : flag.defaultValue());
            }
            text.append("  (").append(flag.environmentVariable()).append(")\n");
            text.append(WRAPPED_LINE.matcher(flag.help()).replaceAll("      $1\n"));
        }
        return text.append(GENERAL_OPTIONS_HELP).toString();
    }
}

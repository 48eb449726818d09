package dev.quorumgate.admin.cli;

import java.util.List;
import java.util.Map;
import picocli.CommandLine.Help;

/** The top-level commands, grouped and ordered as in {@code quorumgate --help}. */
final class CommandGroups {
    private record Group(String heading, List<String> commands) {}

    private static final List<Group> GROUPS = List.of(
            new Group("Job and Metric Commands", List.of("job", "group", "rules", "push", "import", "top", "wipe")),
            new Group(
                    "Cluster Commands",
                    List.of("status", "health", "doctor", "alarm", "verify", "member", "leader", "drain", "undrain")),
            new Group(
                    "Backup and Setup Commands",
                    List.of("backup", "snapshot", "recover", "tls", "completion", "version")));

    private CommandGroups() {}

    static List<String> commands() {
        return GROUPS.stream().flatMap(group -> group.commands().stream()).toList();
    }

    /** Renders the top-level commands under their headings, each with the first line of its description. */
    static String renderCommandList(Help root) {
        Map<String, Help> subcommands = root.subcommands();
        StringBuilder text = new StringBuilder();
        for (Group group : GROUPS) {
            text.append("%n%s:%n".formatted(group.heading()));
            for (String name : group.commands()) {
                Help command = subcommands.get(name);
                if (command != null) {
                    text.append("  %-10s  %s%n"
                            .formatted(
                                    name, command.commandSpec().usageMessage().description()[0]));
                }
            }
        }
        return text.toString();
    }
}

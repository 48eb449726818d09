package dev.quorumgate.admin.cli.complete;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Generates the completion script for fish: one {@code complete} line for each command and flag, conditional on the
 * preceding subcommands.
 */
public final class FishCompletion {
    private final StringBuilder text = new StringBuilder();
    private final String program;

    private FishCompletion(String program) {
        this.program = program;
    }

    public static String generateScript(CommandLine program) {
        FishCompletion script = new FishCompletion(program.getCommandName());
        script.text.append("complete -c ").append(script.program).append(" -f\n");
        script.appendCommand(program, List.of());
        return script.text.toString();
    }

    private void appendCommand(CommandLine command, List<String> path) {
        Map<String, CommandLine> commands = command.getSubcommands();
        String condition = buildCondition(path, List.copyOf(commands.keySet()));
        commands.forEach(
                (name, subcommand) -> appendCompletion(condition, "-a " + name, firstDescriptionLine(subcommand)));
        for (OptionSpec option : command.getCommandSpec().options()) {
            if (!option.hidden()) {
                appendCompletion(
                        condition,
                        formatOption(option),
                        option.description().length == 0 ? "" : option.description()[0]);
            }
        }
        for (PositionalParamSpec parameter : command.getCommandSpec().positionalParameters()) {
            if (parameter.completionCandidates() != null) {
                appendCompletion(condition, "-a " + quote(String.join(" ", parameter.completionCandidates())), "");
            } else if (isFile(parameter)) {
                appendCompletion(condition, "-F", "");
            }
        }
        commands.forEach((name, subcommand) -> {
            List<String> subcommandPath = new ArrayList<>(path);
            subcommandPath.add(name);
            appendCommand(subcommand, subcommandPath);
        });
    }

    private void appendCompletion(String condition, String options, String description) {
        text.append("complete -c ").append(program).append(" -n ").append(quote(condition));
        text.append(' ').append(options);
        if (!description.isEmpty()) {
            text.append(" -d ").append(quote(description));
        }
        text.append('\n');
    }

    /**
     * Returns a fish condition that holds when the command line contains every command in the path, but none of the
     * subcommands that may follow.
     */
    private static String buildCondition(List<String> path, List<String> subcommands) {
        List<String> parts = new ArrayList<>();
        for (String command : path) {
            parts.add("__fish_seen_subcommand_from " + command);
        }
        if (!subcommands.isEmpty()) {
            parts.add("not __fish_seen_subcommand_from " + String.join(" ", subcommands));
        }
        return String.join("; and ", parts);
    }

    private static String formatOption(OptionSpec option) {
        StringBuilder flags = new StringBuilder();
        for (String name : option.names()) {
            flags.append(flags.length() == 0 ? "" : " ");
            flags.append(name.startsWith("--") ? "-l " + name.substring(2) : "-s " + name.substring(1));
        }
        if (option.arity().max() > 0) {
            flags.append(formatValueCompletion(option));
        }
        return flags.toString();
    }

    /** Returns the fish options that complete a flag's value with fixed candidates, with file names, or not at all. */
    private static String formatValueCompletion(ArgSpec argument) {
        if (argument.completionCandidates() != null) {
            return " -x -a " + quote(String.join(" ", argument.completionCandidates()));
        }
        return isFile(argument) ? " -r -F" : " -x";
    }

    /**
     * Returns true if the argument is a file path. Also checks the label, because an argument that accepts {@code -}
     * for a standard stream may be declared as a string.
     */
    private static boolean isFile(ArgSpec argument) {
        return argument.type() == Path.class || argument.paramLabel().equals("FILE");
    }

    private static String firstDescriptionLine(CommandLine command) {
        String[] description = command.getCommandSpec().usageMessage().description();
        return description.length == 0 ? "" : description[0];
    }

    private static String quote(String text) {
        return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
    }
}

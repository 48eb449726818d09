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
public final class FishScript {
    private final StringBuilder text = new StringBuilder();
    private final String program;

    private FishScript(String program) {
        this.program = program;
    }

    public static String of(CommandLine program) {
        FishScript script = new FishScript(program.getCommandName());
        script.text.append("complete -c ").append(script.program).append(" -f\n");
        script.append(program, List.of());
        return script.text.toString();
    }

    private void append(CommandLine command, List<String> path) {
        Map<String, CommandLine> commands = command.getSubcommands();
        String here = condition(path, List.copyOf(commands.keySet()));
        commands.forEach((name, verb) -> line(here, "-a " + name, description(verb)));
        for (OptionSpec option : command.getCommandSpec().options()) {
            if (!option.hidden()) {
                line(here, flags(option), option.description().length == 0 ? "" : option.description()[0]);
            }
        }
        for (PositionalParamSpec parameter : command.getCommandSpec().positionalParameters()) {
            if (parameter.completionCandidates() != null) {
                line(here, "-a " + quoted(String.join(" ", parameter.completionCandidates())), "");
            } else if (isFile(parameter)) {
                line(here, "-F", "");
            }
        }
        commands.forEach((name, verb) -> {
            List<String> deeper = new ArrayList<>(path);
            deeper.add(name);
            append(verb, deeper);
        });
    }

    private void line(String condition, String what, String description) {
        text.append("complete -c ").append(program).append(" -n ").append(quoted(condition));
        text.append(' ').append(what);
        if (!description.isEmpty()) {
            text.append(" -d ").append(quoted(description));
        }
        text.append('\n');
    }

    /**
     * Returns a fish condition that holds when the command line contains every command in the path, but none of the
     * subcommands that may follow.
     */
    private static String condition(List<String> path, List<String> next) {
        List<String> parts = new ArrayList<>();
        for (String command : path) {
            parts.add("__fish_seen_subcommand_from " + command);
        }
        if (!next.isEmpty()) {
            parts.add("not __fish_seen_subcommand_from " + String.join(" ", next));
        }
        return String.join("; and ", parts);
    }

    private static String flags(OptionSpec option) {
        StringBuilder flags = new StringBuilder();
        for (String name : option.names()) {
            flags.append(flags.length() == 0 ? "" : " ");
            flags.append(name.startsWith("--") ? "-l " + name.substring(2) : "-s " + name.substring(1));
        }
        if (option.arity().max() > 0) {
            flags.append(argument(option));
        }
        return flags.toString();
    }

    /** Returns the fish options that complete a flag's value with fixed candidates, with file names, or not at all. */
    private static String argument(ArgSpec argument) {
        if (argument.completionCandidates() != null) {
            return " -x -a " + quoted(String.join(" ", argument.completionCandidates()));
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

    private static String description(CommandLine command) {
        String[] description = command.getCommandSpec().usageMessage().description();
        return description.length == 0 ? "" : description[0];
    }

    private static String quoted(String text) {
        return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
    }
}

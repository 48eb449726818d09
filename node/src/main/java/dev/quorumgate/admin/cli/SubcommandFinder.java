package dev.quorumgate.admin.cli;

import dev.quorumgate.admin.cli.status.StatusCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Finds the command and subcommand names among the flags, so that {@code --endpoints X member list} means
 * {@code member list --endpoints X}. Picocli's inherited options would not cover a flag of a single command, as in
 * {@code --dry-run group delete}.
 */
public final class SubcommandFinder {
    private static final Set<String> TOP_LEVEL_FLAGS =
            Set.of("--", "--check", "--version", "-h", "--help", "--help-long", "--help-man");

    /** The spec of {@code status}, which has exactly the flags that most commands share. */
    private final CommandSpec commonSpec = new CommandLine(new StatusCommand()).getCommandSpec();

    private final List<String> commandPath = new ArrayList<>();
    private final List<String> remaining;

    private SubcommandFinder(List<String> arguments) {
        this.remaining = new ArrayList<>(arguments);
    }

    /**
     * Returns the arguments with the command and subcommand names moved to the front. Arguments that start a node are
     * returned unchanged.
     */
    public static List<String> moveCommandToFront(List<String> arguments) {
        boolean hasEarlyFlag = arguments.stream()
                .limit(2)
                .filter(each -> each.startsWith("-"))
                .findFirst()
                .filter(SubcommandFinder::isCommandFlag)
                .isPresent();
        if (!hasEarlyFlag
                || arguments.get(0).equals("serve")
                || arguments.get(0).startsWith("@")) {
            return arguments;
        }
        SubcommandFinder finder = new SubcommandFinder(arguments);
        if (finder.consumeCommandName(Cli.commandNames())) {
            finder.consumeCommandName(Cli.subcommandsOf(finder.commandPath.get(0)));
        }
        return Stream.concat(finder.commandPath.stream(), finder.remaining.stream())
                .toList();
    }

    /** Returns true if the argument is a flag that most CLI commands share, and that {@code serve} does not accept. */
    public static boolean isCommonFlag(String argument) {
        return isCommandFlag(argument)
                && new SubcommandFinder(List.of()).findCommonFlag(argument).isPresent();
    }

    /**
     * Returns true unless the flag is a top-level flag such as {@code --help}, or a node flag, whose name contains a
     * dot.
     */
    private static boolean isCommandFlag(String argument) {
        return !TOP_LEVEL_FLAGS.contains(argument) && !flagName(argument).contains(".");
    }

    private static String flagName(String flag) {
        return flag.split("=", 2)[0];
    }

    private Optional<OptionSpec> findCommonFlag(String argument) {
        return Optional.ofNullable(commonSpec.optionsMap().get(flagName(argument)));
    }

    /**
     * Consumes the next positional argument, and returns true if it is a valid command name. An argument after an
     * unknown flag is skipped as that flag's value, unless it is a valid command name.
     */
    private boolean consumeCommandName(Set<String> validNames) {
        boolean mayBeValue = false;
        for (int i = 0;
                i < remaining.size()
                        && !validNames.isEmpty()
                        && !remaining.get(i).equals("--");
                i++) {
            String argument = remaining.get(i);
            if (argument.startsWith("-")) {
                Optional<OptionSpec> flag = findCommonFlag(argument);
                boolean lacksInlineValue = !argument.contains("=");
                mayBeValue = flag.isEmpty() && lacksInlineValue;
                if (lacksInlineValue
                        && flag.filter(each -> each.arity().min() > 0).isPresent()) {
                    i++; // skip the flag's value
                }
            } else if (validNames.contains(argument) || !mayBeValue) {
                commandPath.add(remaining.remove(i));
                return validNames.contains(argument);
            } else {
                mayBeValue = false;
            }
        }
        return false;
    }
}

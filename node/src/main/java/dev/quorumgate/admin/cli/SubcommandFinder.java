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
 * {@code member list --endpoints X}.
 */
public final class SubcommandFinder {
    private static final Set<String> OF_THE_PROGRAM =
            Set.of("--", "--check", "--version", "-h", "--help", "--help-long", "--help-man");

    /** The spec of {@code status}, which has exactly the flags that most commands share. */
    private final CommandSpec common = new CommandLine(new StatusCommand()).getCommandSpec();

    private final List<String> words = new ArrayList<>();
    private final List<String> rest;

    private SubcommandFinder(List<String> arguments) {
        this.rest = new ArrayList<>(arguments);
    }

    /**
     * Returns the arguments with the command and subcommand names moved to the front. Arguments that start a node are
     * returned unchanged.
     */
    public static List<String> first(List<String> arguments) {
        boolean hasEarlyFlag = arguments.stream()
                .limit(2)
                .filter(each -> each.startsWith("-"))
                .findFirst()
                .filter(SubcommandFinder::isFlagOfCommand)
                .isPresent();
        if (!hasEarlyFlag
                || arguments.get(0).equals("serve")
                || arguments.get(0).startsWith("@")) {
            return arguments;
        }
        SubcommandFinder found = new SubcommandFinder(arguments);
        if (found.take(Cli.commands())) {
            found.take(Cli.subcommandsOf(found.words.get(0)));
        }
        return Stream.concat(found.words.stream(), found.rest.stream()).toList();
    }

    /** Returns true if the argument is a flag that most CLI commands share, and that {@code serve} does not accept. */
    public static boolean isCommonFlag(String argument) {
        return isFlagOfCommand(argument)
                && new SubcommandFinder(List.of()).commonFlag(argument).isPresent();
    }

    /**
     * Returns true unless the flag is a top-level flag such as {@code --help}, or a node flag, whose name contains a
     * dot.
     */
    private static boolean isFlagOfCommand(String argument) {
        return !OF_THE_PROGRAM.contains(argument) && !nameOf(argument).contains(".");
    }

    private static String nameOf(String flag) {
        return flag.split("=", 2)[0];
    }

    private Optional<OptionSpec> commonFlag(String argument) {
        return Optional.ofNullable(common.optionsMap().get(nameOf(argument)));
    }

    /**
     * Consumes the next positional argument, and returns true if it is a valid command name. An argument after an
     * unknown flag is skipped as that flag's value, unless it is a valid command name.
     */
    private boolean take(Set<String> known) {
        boolean mayBeValue = false;
        for (int i = 0; i < rest.size() && !known.isEmpty() && !rest.get(i).equals("--"); i++) {
            String argument = rest.get(i);
            if (argument.startsWith("-")) {
                Optional<OptionSpec> flag = commonFlag(argument);
                boolean isBare = !argument.contains("=");
                mayBeValue = flag.isEmpty() && isBare;
                if (isBare && flag.filter(each -> each.arity().min() > 0).isPresent()) {
i++; // skip the flag's value
}
            } else if (known.contains(argument) || !mayBeValue) {
                words.add(rest.remove(i));
                return known.contains(argument);
            } else {
                mayBeValue = false;
            }
        }
        return false;
    }
}

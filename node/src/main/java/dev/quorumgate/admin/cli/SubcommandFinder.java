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

/** Finds the words of a command among its flags, so that {@code --endpoints X member list} means {@code member list --endpoints X}. */
public final class SubcommandFinder {
    private static final Set<String> OF_THE_PROGRAM =
            Set.of("--", "--check", "--version", "-h", "--help", "--help-long", "--help-man");

    /** It has the flags that most commands share, and no others. */
    private final CommandSpec common = new CommandLine(new StatusCommand()).getCommandSpec();

    private final List<String> words = new ArrayList<>();
    private final List<String> rest;

    private SubcommandFinder(List<String> arguments) {
        this.rest = new ArrayList<>(arguments);
    }

    /** Returns the arguments with the words of the command first. The arguments of a node stay as they are. */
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

    /** Whether most commands have this flag, which a node has not. */
    public static boolean isCommonFlag(String argument) {
        return isFlagOfCommand(argument)
                && new SubcommandFinder(List.of()).commonFlag(argument).isPresent();
    }

    /** The flags of a node have a dot in their names. */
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
     * Takes the next word of the command, and returns whether it is one of these. A word after an unknown flag is its value, unless it is one
     * of these.
     */
    private boolean take(Set<String> known) {
        boolean mayBeValue = false;
        for (int i = 0; i < rest.size() && !known.isEmpty() && !rest.get(i).equals("--"); i++) {
            String argument = rest.get(i);
            if (argument.startsWith("-")) {
                Optional<OptionSpec> flag = commonFlag(argument);
                boolean isBare = !argument.contains("=");
                mayBeValue = flag.isEmpty() && isBare;
                i += isBare && flag.filter(each -> each.arity().min() > 0).isPresent() ? 1 : 0;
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

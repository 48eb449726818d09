package dev.quorumgate.admin.cli.complete;

import picocli.AutoComplete;
import picocli.CommandLine;

/** Generates the completion script for bash, which zsh can also load. */
public final class BashCompletion {
    private BashCompletion() {}

    public static String generateScript(CommandLine program) {
        return AutoComplete.bash(program.getCommandName(), program);
    }
}

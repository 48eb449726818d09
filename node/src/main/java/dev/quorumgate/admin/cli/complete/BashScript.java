package dev.quorumgate.admin.cli.complete;

import picocli.AutoComplete;
import picocli.CommandLine;

/** Generates the completion script for bash, which zsh can also load. */
public final class BashScript {
    private BashScript() {}

    public static String of(CommandLine program) {
        return AutoComplete.bash(program.getCommandName(), program);
    }
}

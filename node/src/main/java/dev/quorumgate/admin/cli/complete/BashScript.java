package dev.quorumgate.admin.cli.complete;

import picocli.AutoComplete;
import picocli.CommandLine;

/** Completion for bash, and for zsh, which can load the same script. */
public final class BashScript {
    private BashScript() {}

    public static String of(CommandLine program) {
        return AutoComplete.bash(program.getCommandName(), program);
    }
}

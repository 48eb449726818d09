package dev.quorumgate.admin.cli.complete;

import dev.quorumgate.admin.cli.base.CliCommand;
import dev.quorumgate.admin.cli.base.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code completion}: prints a completion script for a shell. */
@Command(
        name = "completion",
        description = {
            "Print a script for tab completion.",
            "  bash: source <(quorumgate completion bash)",
            "  zsh:  source <(quorumgate completion zsh)",
            "  fish: quorumgate completion fish | source"
        })
public final class CompletionCommand extends CliCommand {
    enum Shell {
        BASH,
        ZSH,
        FISH
    }

    /** The completion candidates for the {@code SHELL} argument. */
    static final class ShellNames extends ArrayList<String> {
        private static final long serialVersionUID = 1;

        ShellNames() {
            super(List.of("bash", "zsh", "fish"));
        }
    }

    @Parameters(paramLabel = "SHELL", completionCandidates = ShellNames.class, description = "bash, zsh or fish.")
    private Shell shell = Shell.BASH;

    private final Supplier<CommandLine> commandTree;

    public CompletionCommand(Supplier<CommandLine> commandTree) {
        this.commandTree = commandTree;
    }

    @Override
    protected ExitCode run() {
        CommandLine program = commandTree.get().addSubcommand("serve", ServeFlags.buildCommandSpec());
        out().print(
                        switch (shell) {
                            case BASH, ZSH -> BashCompletion.generateScript(program);
                            case FISH -> FishCompletion.generateScript(program);
                        });
        out().flush();
        return ExitCode.DONE;
    }
}

package dev.quorumgate.admin.cli.complete;

import dev.quorumgate.config.FlagHelp;
import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Builds a picocli model of {@code serve}, only for shell completion. A node parses its flags without picocli, to stay
 * compatible with the Pushgateway.
 */
final class ServeFlags {
    private ServeFlags() {}

    static CommandSpec buildCommandSpec() {
        CommandSpec serve = CommandSpec.create();
        serve.usageMessage().description("Run a node.");
        for (FlagHelp.Entry flag : FlagHelp.entries()) {
            serve.addOption(OptionSpec.builder(flag.name())
                    .type(flag.isSwitch() ? boolean.class : flag.isPath() ? Path.class : String.class)
                    .description(flag.help().replace("%", "%%"))
                    .build());
        }
        return serve.addOption(OptionSpec.builder("--check")
                        .description("Check for problems that would prevent startup, without starting the node.")
                        .build())
                .addOption(OptionSpec.builder("--help")
                        .description("Show all flags.")
                        .build());
    }
}

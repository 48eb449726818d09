package dev.quorumgate.app;

import dev.quorumgate.admin.cli.Cli;
import dev.quorumgate.admin.cli.StandardStreams;
import dev.quorumgate.admin.cli.SubcommandFinder;
import dev.quorumgate.admin.cli.base.HttpRequests;
import dev.quorumgate.app.lifecycle.NodeExitCode;
import dev.quorumgate.app.logging.Logging;
import dev.quorumgate.gateway.telemetry.BuildInfo;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** The entry point of {@code quorumgate}. Runs either a node or a CLI command, depending on the arguments. */
public final class Main {
    /** The CLI commands that work on data files, and may therefore load server libraries that log. */
    private static final Set<String> DATA_FILE_COMMANDS = Set.of("backup", "recover");

    private Main() {}

    public static void main(String[] rawArguments) {
        // Libraries convert case and format numbers in the default locale. In Turkish, "I" does not become "i".
        Locale.setDefault(Locale.US);
        configureNetty();
        HttpRequests.allowHostHeader();
        // Unset variables in startup scripts produce empty arguments before a node's flags.
        List<String> arguments = SubcommandFinder.moveCommandToFront(
                Arrays.stream(rawArguments).dropWhile(String::isEmpty).toList());
        if (arguments.isEmpty() && rawArguments.length > 0) {
            System.err.println(
                    "quorumgate: the command is empty; 'quorumgate help' lists the commands, 'quorumgate serve' runs a node");
            System.exit(NodeExitCode.USAGE.number());
        }
        String command = arguments.isEmpty() ? "" : arguments.get(0);
        switch (command) {
            case "serve" -> ServeCommand.run(arguments.subList(1, arguments.size()));
            case "--version" -> printAndExit(BuildInfo.load().formatVersionOutput());
            case "help" ->
                printHelp(arguments.stream()
                        .skip(1)
                        .takeWhile(word -> !word.startsWith("-"))
                        .toList());
            case "--help", "-h" -> printHelp(List.of());
            case "--help-long", "--help-man" -> printAndExit(Cli.usage() + "\n" + ServeCommand.formatFlagHelp());
            default -> {
                // Like the Pushgateway, start a server if there are only flags, or no arguments.
                if (command.isEmpty()
                        || command.startsWith("@")
                        || (command.startsWith("--") && !SubcommandFinder.isCommonFlag(command))) {
                    ServeCommand.run(arguments);
                    return;
                }
                if (DATA_FILE_COMMANDS.contains(command)) {
                    Logging.silence();
                }
                System.exit(StandardStreams.ofProcess().run(arguments));
            }
        }
    }

    /** Sets default system properties for both shaded copies of Netty, in gRPC and in Ratis. */
    static void configureNetty() {
        for (String shadedPrefix : List.of("io.grpc.netty.shaded", "org.apache.ratis.thirdparty")) {
            // 512 KiB of buffers for each core, instead of 2 to 4 MiB.
            System.getProperties().putIfAbsent(shadedPrefix + ".io.netty.allocator.maxOrder", "6");
            // Netty's buffer events would load Java Flight Recorder even if nothing is being recorded.
            System.getProperties().putIfAbsent(shadedPrefix + ".io.netty.jfr.enabled", "false");
        }
    }

    private static void printHelp(List<String> topic) {
        if (topic.isEmpty()) {
            printAndExit(Cli.usage());
        } else if (topic.get(0).equals("flags")) {
            printAndExit(Cli.sharedFlags());
        } else if (topic.get(0).equals("serve")) {
            ServeCommand.run(List.of("--help"));
        } else {
            List<String> helpArguments =
                    Stream.concat(topic.stream(), Stream.of("--help")).toList();
            System.exit(StandardStreams.ofProcess().run(helpArguments));
        }
    }

    static void printAndExit(String text) {
        System.exit(StandardStreams.ofProcess().print(text));
    }
}

import dev.quorumgate.admin.cli.Cli;
import dev.quorumgate.config.FlagHelp;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Writes the page quorumgate(1), with each verb and flag: {@code java -cp … ManPage.java VERSION DATE}. For
 * scripts/package. Picocli's own generator writes AsciiDoc, which needs another program.
 */
final class ManPage {
    private static final String HEAD = """
            .SH NAME
            quorumgate \\- highly available, drop-in Prometheus Pushgateway
            .SH SYNOPSIS
            .B quorumgate
            [\\fBserve\\fR] [\\fIflags\\fR]
            .br
            .B quorumgate
            .I command
            [\\fIflags\\fR]
            .SH DESCRIPTION
            Quorumgate is a highly available, drop-in Prometheus Pushgateway with TTL, aggregation, OTLP and cron monitoring.
            Batch jobs push their metrics to it, and Prometheus scrapes them. It runs as a single node or as a cluster of three or five nodes.
            .PP
            \\fBquorumgate serve\\fR runs a node. The other commands administer a running cluster, or work on its files offline.
            """;

    /** Of the Debian package, which alone has this page. */
    private static final String FILES = """
            .SH FILES
            .TP
            /etc/quorumgate/flags
            The flags file for the systemd service.
            .TP
            /etc/default/quorumgate
            Environment variables for the service.
            .TP
            /var/lib/quorumgate
            The service's data directory.
            .TP
            /usr/share/doc/quorumgate/docs/README.md
            The manual.
            """;

    private final PrintStream out;

    private ManPage(PrintStream out) {
        this.out = out;
    }

    public static void main(String[] arguments) {
        PrintStream out = new PrintStream(System.out, false, StandardCharsets.UTF_8);
        out.printf(".TH QUORUMGATE 1 \"%s\" \"Quorumgate %s\"%n.nh%n.ad l%n", arguments[1], arguments[0]);
        new ManPage(out).write();
        out.flush();
    }

    private void write() {
        out.print(HEAD);
        List<CommandLine> verbs = leaves(Cli.buildCommandTree());
        Map<String, Long> uses = verbs.stream()
                .flatMap(verb -> verb.getCommandSpec().options().stream())
                .collect(Collectors.groupingBy(ManPage::text, HashMap::new, Collectors.counting()));
        List<String> common = new ArrayList<>();
        out.println(".SH COMMANDS");
        for (CommandLine verb : verbs) {
            out.println(".SS " + escaped(verb.getCommandSpec().qualifiedName() + arguments(verb)));
            out.print(lines(verb.getCommandSpec().usageMessage().description()));
            for (PositionalParamSpec each : verb.getCommandSpec().positionalParameters()) {
                out.print(text(each));
            }
            for (OptionSpec each : verb.getCommandSpec().options()) {
                // The common options of commands appear once.
                if (uses.get(text(each)) * 2 < verbs.size()) {
                    out.print(text(each));
                } else if (!common.contains(text(each))) {
                    common.add(text(each));
                }
            }
        }
        out.println(".SH SHARED FLAGS");
        common.forEach(out::print);
        out.println(".SH NODE FLAGS");
        out.println("Each flag is shown with its default value and its environment variable.");
        FlagHelp.render().lines().forEach(this::flagOfNode);
        out.println(".SH EXIT STATUS");
        out.println("0 on success. The manual's reference/cli.md lists the other codes.");
        out.print(FILES);
    }

    private static List<CommandLine> leaves(CommandLine command) {
        if (command.getSubcommands().isEmpty()) {
            return List.of(command);
        }
        return command.getSubcommands().values().stream()
                .flatMap(each -> leaves(each).stream())
                .toList();
    }

    private static String arguments(CommandLine verb) {
        return verb.getCommandSpec().positionalParameters().stream()
                .map(each -> " " + each.paramLabel())
                .collect(Collectors.joining());
    }

    /** A flag or an argument with its description. */
    private static String text(ArgSpec each) {
        String label = "\\fI" + escaped(each.paramLabel()) + "\\fR";
        String name = label;
        if (each instanceof OptionSpec option) {
            name = "\\fB" + escaped(String.join(", ", option.names())) + "\\fR"
                    + (option.arity().max() == 0 ? "" : "=" + label);
        }
        return ".TP\n" + name + "\n" + lines(each.description());
    }

    private static String lines(String... text) {
        return Arrays.stream(text)
                .flatMap(line -> line.formatted().lines())
                .map(line -> escaped(line) + "\n")
                .collect(Collectors.joining());
    }

    private void flagOfNode(String line) {
        if (line.startsWith("  --")) {
            out.println(".TP\n\\fB" + escaped(line.strip()) + "\\fR");
        } else {
            out.println(escaped(line.strip()));
        }
    }

    /** Without what roff would take for a request or a hyphen. */
    private static String escaped(String text) {
        String plain = text.replace("\\", "\\e").replace("-", "\\-");
        return plain.startsWith(".") || plain.startsWith("'") ? "\\&" + plain : plain;
    }
}

package dev.quorumgate.admin.cli.base;

import dev.quorumgate.admin.cli.output.OutputFormat;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.common.text.ControlCharacters;
import dev.quorumgate.common.text.UnicodeText;
import dev.quorumgate.common.tls.CaCertificates;
import dev.quorumgate.common.tls.InvalidPemException;
import dev.quorumgate.common.tls.Pem;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLContext;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The base class of all CLI commands. Provides the help and output format flags, and prints data to stdout and messages
 * to stderr.
 */
@CommandLine.Command(
        synopsisHeading = "usage: ",
        descriptionHeading = "%n",
        optionListHeading = "%nFlags:%n",
        parameterListHeading = "%nArguments:%n",
        sortOptions = false,
        usageHelpWidth = 120)
public abstract class CliCommand implements Callable<Integer> {
    /** The output format names, for shell completion. */
    static final class FormatNames extends ArrayList<String> {
        private static final long serialVersionUID = 1;

        FormatNames() {
            super(List.of("table", "json", "yaml"));
        }
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            defaultValue = "table",
            completionCandidates = FormatNames.class,
            description = "Output format: table, json or yaml. Default: ${DEFAULT-VALUE}.",
            order = 100)
    private OutputFormat format = OutputFormat.TABLE;

    @Option(names = "--no-color", description = "Do not use colors in a terminal.", order = 101)
    private boolean isColorDisabled;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.",
            order = 109)
    @SuppressWarnings("UnusedVariable") // read by picocli
    private boolean isHelpRequested;

    /** Runs the command. Errors are thrown as {@link CliException}. */
    protected abstract ExitCode run() throws Exception;

    @Override
    public final Integer call() throws Exception {
        return run().number();
    }

    protected final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    protected final PrintWriter err() {
        return spec.commandLine().getErr();
    }

    protected final OutputFormat format() {
        return format;
    }

    protected final void printReport(Report report) {
        String text = format.write(report, !isColorDisabled && Terminal.supportsColor());
        out().print(text);
        out().flush();
        if (text.isEmpty()) {
            printMessage("there are none");
        }
    }

    /** Prints a message to stderr, with control characters escaped. */
    protected final void printMessage(String message) {
        err().println(ControlCharacters.escape(message));
        err().flush();
    }

    /** Reads the text file that a flag specifies. A missing file is a usage error. */
    protected final String readTextFile(String flag, Path file) throws IOException {
        try {
            return UnicodeText.decode(CommandClock.whileStopped(() -> Files.readAllBytes(file)));
        } catch (NoSuchFileException e) {
            throw usageError(flag + ": there is no file '" + file + "'");
        } catch (CharConversionException e) {
            throw usageError(flag + ": file '" + file + "' cannot be read: " + e.getMessage());
        }
    }

    /** Returns a TLS client context that trusts the CA certificates in the given PEM file. */
    protected final SSLContext loadTrustContext(String flag, Path file) throws IOException, GeneralSecurityException {
        return CaCertificates.newClientContext(readCertificates(flag, file));
    }

    protected final List<X509Certificate> readCertificates(String flag, Path file) throws IOException {
        try {
            return Pem.parseCertificates(readTextFile(flag, file));
        } catch (InvalidPemException e) {
            throw usageError(flag + ": '" + file + "' " + e.getMessage());
        }
    }

    /** Returns an exception for a usage error that picocli does not detect. */
    protected final CommandLine.ParameterException usageError(String message) {
        return new CommandLine.ParameterException(spec.commandLine(), message);
    }
}

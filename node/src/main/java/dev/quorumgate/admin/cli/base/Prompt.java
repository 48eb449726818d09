package dev.quorumgate.admin.cli.base;

import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;

/** Asks the user for confirmation in an interactive terminal. */
public final class Prompt {
    private final BufferedReader in;
    private final PrintWriter err;

    private Prompt(InputStream in, PrintWriter err) {
        this.in = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
        this.err = err;
    }

    /**
     * Returns a prompt, or empty if the command may be unattended: a standard stream is redirected, the process runs in
     * the background, or {@code CI} is set. Many CI systems run their jobs in a pseudo-terminal.
     *
     * @param isStdinData true if the command reads its data from stdin, which may then be redirected
     */
    public static Optional<Prompt> openIfInteractive(PrintWriter err, boolean isStdinData) {
        if (System.getenv("CI") != null
                || !Terminal.isTerminal(Terminal.STDOUT)
                || !Terminal.isTerminal(Terminal.STDERR)
                || Terminal.isInBackground()) {
            return Optional.empty();
        }
        if (Terminal.isTerminal(Terminal.STDIN)) {
            return Optional.of(new Prompt(System.in, err));
        }
        try {
            return isStdinData ? Optional.of(new Prompt(new FileInputStream("/dev/tty"), err)) : Optional.empty();
        } catch (FileNotFoundException e) {
            return Optional.empty(); // there is no controlling terminal
        }
    }

    /** Asks a yes/no question. Returns true for "y" or "yes", and the default for an empty line. */
    public boolean confirm(String question, boolean defaultChoice) throws IOException {
        err.print(question + (defaultChoice ? " [Y/n] " : " [y/N] "));
        err.flush();
        String line = in.readLine();
        if (line == null) {
            err.println();
            return false;
        }
        return line.isBlank()
                ? defaultChoice
                : line.strip().toLowerCase(Locale.ROOT).matches("y|yes");
    }
}

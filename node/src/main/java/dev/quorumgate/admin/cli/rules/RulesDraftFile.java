package dev.quorumgate.admin.cli.rules;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.gateway.rules.RulesText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A temporary copy of the rules for the user's editor. The file is kept if it has changes that were not applied,
 * whether the command fails, is cancelled or gets a signal.
 */
final class RulesDraftFile implements AutoCloseable {
    private static final int COMMAND_NOT_FOUND = 127;

    private final Path file;
    private final Consumer<String> printer;
    private String appliedText;
    private boolean isClosed;
    private volatile boolean isEditorRunning;

    RulesDraftFile(String text, Consumer<String> printer) throws IOException {
        this.file = Files.writeString(Files.createTempFile("quorumgate-rules-", ".yml"), text);
        this.printer = printer;
        this.appliedText = RulesText.normalizeLineEndings(text);
        Runtime.getRuntime().addShutdownHook(new Thread(this::close, "rules-draft"));
    }

    String path() {
        return file.toString();
    }

    /** Runs the editor, and waits until it exits. */
    void edit() throws IOException, InterruptedException {
        // Debian's "editor" is the administrator's choice, and minimal systems have no vi.
        String editor = Stream.of("VISUAL", "EDITOR")
                .map(name -> System.getenv().getOrDefault(name, ""))
                .filter(command -> !command.isBlank())
                .findFirst()
                .orElse(Files.isExecutable(Path.of("/usr/bin/editor")) ? "editor" : "vi");
        isEditorRunning = true;
        // As in Git, the variable is a shell command, such as "code --wait".
        ProcessBuilder process = new ProcessBuilder("sh", "-c", "trap : INT; " + editor + " \"$@\"", "sh", path());
        // The launcher turns translations off with this prefix, but the editor should use the operator's language.
        process.environment().computeIfPresent("LANGUAGE", (name, languages) -> languages.replaceFirst("^C:", ""));
        IgnoredInterrupt ignoredInterrupt = new IgnoredInterrupt();
        int exitCode;
        try (ignoredInterrupt) {
            exitCode = process.inheritIO().start().waitFor();
        }
        isEditorRunning = false;
        if (exitCode == COMMAND_NOT_FOUND) {
            throw new CliException(
                    ExitCode.FAILED,
                    "the editor '" + editor + "' was not found; set VISUAL or EDITOR,"
                            + " or edit the output of 'rules get' and pass it to 'rules apply'");
        }
        if (exitCode != 0) {
            throw new CliException(
                    ExitCode.FAILED,
                    "the editor '" + editor + "' exited with code " + exitCode + "; nothing was changed");
        }
    }

    String readText() throws IOException {
        return RulesText.read(file);
    }

    synchronized boolean hasChanges() throws IOException {
        return !readText().equals(appliedText);
    }

    synchronized void markApplied(String text) {
        appliedText = text;
    }

    @Override
    public synchronized void close() {
        // The editor can outlive the signal that terminates this process, and save the file later.
        if (!isClosed && (isEditorRunning || !deleteIfUnchanged())) {
            printer.accept((isEditorRunning ? "the editor is still open; only what it writes is" : "your edits are")
                    + " saved in " + file + "\nto continue, run 'rules edit' again, and copy them from that file");
        }
        isClosed = true;
    }

    private boolean deleteIfUnchanged() {
        try {
            return !hasChanges() && Files.deleteIfExists(file);
        } catch (IOException e) {
            return Files.notExists(file); // a file in another encoding still has the user's text
        }
    }
}

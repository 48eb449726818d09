package dev.quorumgate.admin.cli.rules;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.common.tls.BoundedFileReader;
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
    private final Consumer<String> messages;
    private String applied;
    private boolean isClosed;
    private volatile boolean isEditorRunning;

    RulesDraftFile(String text, Consumer<String> messages) throws IOException {
        this.file = Files.writeString(Files.createTempFile("quorumgate-rules-", ".yml"), text);
        this.messages = messages;
        this.applied = RulesChangeCommand.normalize(text);
        Runtime.getRuntime().addShutdownHook(new Thread(this::close, "rules-draft"));
    }

    String file() {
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
        int code = new ProcessBuilder("sh", "-c", editor + " \"$@\"", "sh", file())
                .inheritIO()
                .start()
                .waitFor();
        isEditorRunning = false;
        if (code == COMMAND_NOT_FOUND) {
            throw new CliException(
                    ExitCode.FAILED,
                    "the editor '" + editor + "' was not found; set VISUAL or EDITOR,"
                            + " or edit the output of 'rules get' and pass it to 'rules apply'");
        }
        if (code != 0) {
            throw new CliException(
                    ExitCode.FAILED, "the editor '" + editor + "' exited with code " + code + "; nothing was changed");
        }
    }

    String text() throws IOException {
        return RulesChangeCommand.normalize(BoundedFileReader.text(file));
    }

    synchronized boolean hasChanges() throws IOException {
        return !text().equals(applied);
    }

    synchronized void markApplied(String text) {
        applied = text;
    }

    @Override
    public synchronized void close() {
        // The editor can outlive the signal that terminates this process, and save the file later.
        if (!isClosed && (isEditorRunning || !deleteIfUnchanged())) {
            messages.accept("your edits are saved in " + file
                    + "\nto continue, run 'rules edit' again, and copy them from that file");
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

package dev.quorumgate.clustertests.harness.shipped;

import dev.quorumgate.clustertests.harness.Build;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The shell commands in Markdown pages of the manual, grouped by section heading. Immutable. */
public final class Guide {
    private static final Pattern COMMENT = Pattern.compile("\\s+# .*$");
    private static final String HERE_DOCUMENT = "<<END";
    private static final String INDENT = "    ";

    private final Map<String, List<String>> commands;

    private Guide(Map<String, List<String>> commands) {
        this.commands = commands;
    }

    /**
     * Parses the indented code blocks of the documents, one command per line. Supports {@code \} continuations and
     * here-documents terminated by END. Skips comments and fenced blocks.
     */
    public static Guide read(Path... documents) {
        Map<String, List<String>> commands = new LinkedHashMap<>();
        for (Path document : documents) {
            read(document, commands);
        }
        return new Guide(commands);
    }

    private static void read(Path document, Map<String, List<String>> commands) {
        String section = "";
        boolean isFenced = false;
        StringBuilder pendingCommand = new StringBuilder();
        try {
            for (String line : Files.readAllLines(document)) {
                isFenced ^= line.startsWith("```");
                if (isFenced) {
                    continue;
                }
                if (line.startsWith("#")) {
                    section = line.replaceFirst("^#+ ", "");
                } else if (line.startsWith(INDENT)) {
                    if (appendLine(line.substring(INDENT.length()), pendingCommand)) {
                        commands.computeIfAbsent(section, each -> new ArrayList<>())
                                .add(pendingCommand.toString());
                        pendingCommand.setLength(0);
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Appends a line to a command, and returns true if the command is now complete. */
    private static boolean appendLine(String line, StringBuilder command) {
        if (command.indexOf(HERE_DOCUMENT) >= 0) {
            command.append('\n').append(line);
            return line.equals("END");
        }
        String part = COMMENT.matcher(line.strip()).replaceFirst("");
        boolean continues = part.endsWith("\\");
        command.append(continues ? part.substring(0, part.length() - 1) : part);
        return !continues && !part.endsWith(HERE_DOCUMENT) && command.length() > 0;
    }

    /** Returns the text after a heading of a page in {@code docs}. */
    public static String readTextAfter(String page, String heading) throws IOException {
        return Files.readString(Build.root().resolve("docs").resolve(page))
                .split("# " + Pattern.quote(heading) + "\n", 2)[1];
    }

    /** Returns the first fenced code block in the given language after a heading. */
    public static String readCodeBlock(String page, String heading, String language) throws IOException {
        return readTextAfter(page, heading).split("```" + language + "\n", 2)[1].split("```", 2)[0];
    }

    /** Returns the headings of the sections that contain commands, in document order. */
    public List<String> sections() {
        return List.copyOf(commands.keySet());
    }

    /** Returns the commands of a section, in document order. */
    public List<String> commands(String section) {
        List<String> found = commands.get(section);
        if (found == null) {
            throw new IllegalArgumentException("no commands below '" + section + "' among " + commands.keySet());
        }
        return List.copyOf(found);
    }
}

package dev.quorumgate.gateway.rules;

import dev.quorumgate.common.tls.BoundedFileReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The text of a rules document. A directory becomes one text, in which a header line precedes each file. That text is a
 * valid YAML stream, and can be stored, hashed and applied like a single file.
 */
public final class RulesText {
    public static final int BYTES_MAX = 4 << 20;

    private static final int FILES_MAX = 2000;
    private static final String HEADER = "--- # file: ";
    private static final Pattern HEADER_LINE = Pattern.compile("(?dm)^" + HEADER + "(\\P{Cntrl}{1,255})$\n?");

    /** Excludes hidden files, such as the lock files of editors. */
    private static final Pattern FILE_NAME = Pattern.compile("(?is)[^.].*\\.ya?ml");

    /** Marks a file as required, because Kubernetes silently leaves out the file of a missing ConfigMap. */
    private static final String REQUIRED_SUFFIX = ".required";

    private static final Pattern LINE_AND_COLUMN = Pattern.compile("\\d+:\\d+: ");

    /**
     * One file of a document.
     *
     * @param file the name within the directory, or an empty string for text without a header
     */
    public record Part(String file, String text) {}

    /** Thrown if one file of a directory cannot be read. */
    static final class UnreadableFileException extends IOException {
        private static final long serialVersionUID = 1L;

        private final String file;

        UnreadableFileException(String file, IOException cause) {
            super(cause.getMessage(), cause);
            this.file = file;
        }

        String file() {
            return file;
        }
    }

    private RulesText() {}

    /** Converts line endings to LF, so that the text does not depend on the editor. */
    public static String normalizeLineEndings(String text) {
        return text.replace("\r\n", "\n").replace('\r', '\n');
    }

    /** Reads a file, or all rules files of a directory. The message of an exception names the file and the cause. */
    public static String read(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return normalizeLineEndings(BoundedFileReader.readText(path, BYTES_MAX));
        }
        StringBuilder joined = new StringBuilder();
        for (Path file : listFiles(path)) {
            try {
                joined.append(readWithHeader(file));
            } catch (IOException e) {
                throw new UnreadableFileException(String.valueOf(file.getFileName()), e);
            }
            if (joined.length() > BYTES_MAX) {
                throw new IOException("the files in '" + path + "' have more than " + BYTES_MAX + " bytes together");
            }
        }
        return joined.toString();
    }

    private static String readWithHeader(Path file) throws IOException {
        String header = HEADER + file.getFileName() + "\n";
        if (!HEADER_LINE.matcher(header).matches()) {
            throw new IOException("the name of '" + file + "' has a control character");
        }
        String text = normalizeLineEndings(BoundedFileReader.readText(file, BYTES_MAX));
        if (HEADER_LINE.matcher(text).find()) {
            throw new IOException("'" + file + "' has a line '" + HEADER
                    + "NAME' from 'rules get'; save each part as its own file, without that line");
        }
        return header + text + (text.endsWith("\n") ? "" : "\n");
    }

    /** Returns a directory's rules files in name order, or else the path itself. Each is regular or missing. */
    static List<Path> listFiles(Path path) throws IOException {
        List<Path> files = Files.isDirectory(path) ? listDirectory(path) : List.of(path);
        for (Path file : files) {
            // Reading a pipe would block, and a second read would find it empty.
            if (Files.exists(file) && !Files.isRegularFile(file)) {
                throw new IOException("'" + file + "' is not a regular file");
            }
        }
        return files;
    }

    private static List<Path> listDirectory(Path directory) throws IOException {
        List<Path> files;
        try (Stream<Path> entries = Files.list(directory)) {
            files = entries.map(RulesText::resolveMarker)
                    .filter(file -> FILE_NAME
                                    .matcher(String.valueOf(file.getFileName()))
                                    .matches()
                            && !Files.isDirectory(file))
                    .distinct()
                    .limit(FILES_MAX + 1)
                    .sorted()
                    .toList();
        } catch (AccessDeniedException e) {
            throw new IOException(
                    "directory '" + directory + "' is not readable for the user " + System.getProperty("user.name"), e);
        } catch (IOException | UncheckedIOException e) {
            throw new IOException("directory '" + directory + "' cannot be read: " + e.getMessage(), e);
        }
        if (files.isEmpty() || files.size() > FILES_MAX) {
            throw new IOException("directory '" + directory + "' has "
                    + (files.isEmpty() ? "no" : "more than " + FILES_MAX) + " *.yml or *.yaml files");
        }
        return files;
    }

    /** Returns the file that a marker requires, so that reading it fails if it is missing, or else the entry. */
    private static Path resolveMarker(Path entry) {
        String name = String.valueOf(entry.getFileName());
        return name.endsWith(REQUIRED_SUFFIX)
                ? entry.resolveSibling(name.substring(0, name.length() - REQUIRED_SUFFIX.length()))
                : entry;
    }

    /** Returns the files of a document, of which there is at least one. Comments above the first header are dropped. */
    public static List<Part> split(String text) {
        List<Part> parts = new ArrayList<>();
        String file = "";
        int start = 0;
        for (Matcher header = HEADER_LINE.matcher(text); header.find(); start = header.end()) {
            String previous = text.substring(start, header.start());
            if (start > 0
                    || previous.lines()
                            .anyMatch(line -> !line.isBlank() && !line.strip().startsWith("#"))) {
                parts.add(new Part(file, previous));
            }
            file = header.group(1);
        }
        parts.add(new Part(file, text.substring(start)));
        return parts;
    }

    /** Returns whether a document consists of named files. */
    public static boolean hasFiles(String text) {
        return HEADER_LINE.matcher(text).find();
    }

    /** Prefixes a line of an {@link InvalidRulesException} with the file or directory that the text came from. */
    public static String locateError(String source, String error) {
        boolean isInDirectory = !LINE_AND_COLUMN.matcher(error).lookingAt() && Files.isDirectory(Path.of(source));
        return source + (isInDirectory ? (source.endsWith("/") ? "" : "/") : ":") + error;
    }
}

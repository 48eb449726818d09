package dev.quorumgate.config;

import dev.quorumgate.common.text.FileFailure;
import dev.quorumgate.common.text.UnicodeText;
import dev.quorumgate.common.text.ValidationErrors;
import dev.quorumgate.common.tls.BoundedFileReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Expands {@code @FILE} command-line arguments into the contents of the flags file, as the Pushgateway does. */
final class ArgumentFiles {
    private static final int FILES_MAX = 100;

    private final ValidationErrors<Flag> errors;

    ArgumentFiles(ValidationErrors<Flag> errors) {
        this.errors = errors;
    }

    /** Replaces each {@code @FILE} with the arguments in that file. {@link FlagsLine} defines the syntax. */
    List<String> expand(List<String> commandLine) {
        List<String> arguments = new ArrayList<>(commandLine);
        int filesRead = 0;
        for (int i = 0; i < arguments.size(); i++) {
            if (arguments.get(i).startsWith("@")) {
                String file = arguments.remove(i);
                if (++filesRead <= FILES_MAX) {
                    arguments.addAll(i, readFlagsFile(file));
                } else if (filesRead == FILES_MAX + 1) {
                    errors.add(file + ": more than " + FILES_MAX + " flags files; does a file include itself?");
                }
                i--; // the file's first line may name another file
            }
        }
        return arguments;
    }

    private List<String> readFlagsFile(String argument) {
        try (InputStream in = Files.newInputStream(Path.of(argument.substring(1)))) {
            List<String> lines =
                    UnicodeText.decode(BoundedFileReader.readBytes(in)).lines().toList();
            List<String> arguments = new ArrayList<>();
            for (int i = 0; i < lines.size(); i++) {
                String location = argument + ", line " + (i + 1);
                arguments.addAll(parseLine(lines.get(i).strip(), message -> errors.add(location + ": " + message)));
            }
            return arguments;
        } catch (CharacterCodingException e) {
            errors.add(argument + ": the flags file is not UTF-8");
        } catch (NoSuchFileException e) {
            errors.add(argument + ": the flags file does not exist");
        } catch (IOException | InvalidPathException e) {
            String reason = e instanceof IOException failure ? FileFailure.describe(failure) : e.getMessage();
            errors.add(argument + ": cannot read the flags file: " + reason);
        }
        return List.of();
    }

    /**
     * Returns the argument on one line of a flags file, if any. A value that is an existing path is never cut off,
     * because the node would then start without the data stored there.
     */
    private static List<String> parseLine(String line, Consumer<String> onError) {
        List<String> arguments = FlagsLine.split(line);
        String wholeValue = line.replaceFirst("^--[^=]*=", "");
        if (arguments.size() > 1) {
            onError.accept(
                    "'" + arguments.get(1).replaceFirst("=.*", "")
                            + "' follows another flag; put each flag on its own line, or quote the value if this is part of it");
        } else if (!arguments.isEmpty() && !arguments.get(0).endsWith(wholeValue) && isPathInUse(wholeValue)) {
            return List.of(line);
        } else if (arguments.stream().anyMatch(FlagsLine::hasUnclosedQuote)) {
            onError.accept("the closing quote is missing");
        }
        return arguments;
    }

    private static boolean isPathInUse(String path) {
        try {
            return Files.exists(Path.of(path)) || Files.exists(DefaultStorage.forPersistenceFile(Path.of(path)));
        } catch (InvalidPathException e) {
            return false;
        }
    }
}

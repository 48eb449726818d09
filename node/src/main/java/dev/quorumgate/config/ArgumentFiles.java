package dev.quorumgate.config;

import dev.quorumgate.common.text.UnicodeText;
import dev.quorumgate.common.text.ValidationErrors;
import dev.quorumgate.storage.directory.DataLayout;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Expands {@code @FILE} command-line arguments into the contents of the flags file, as the Pushgateway does. */
final class ArgumentFiles {
    private static final int FILES_MAX = 100;

    private final Map<String, String> environment;
    private final ValidationErrors<Flag> problems;

    ArgumentFiles(Map<String, String> environment, ValidationErrors<Flag> problems) {
        this.environment = environment;
        this.problems = problems;
    }

    /** Replaces each {@code @FILE} with the arguments in that file. {@link FlagsLine} defines the syntax. */
    List<String> expand(List<String> commandLine) {
        List<String> arguments = new ArrayList<>(commandLine);
        int filesRead = 0;
        for (int i = 0; i < arguments.size(); i++) {
            if (arguments.get(i).startsWith("@")) {
                String file = arguments.remove(i);
                if (++filesRead <= FILES_MAX) {
                    arguments.addAll(i, read(file));
                } else if (filesRead == FILES_MAX + 1) {
                    problems.add(file + ": more than " + FILES_MAX + " flags files; does a file include itself?");
                }
                i--; // the file's first line may name another file
            }
        }
        return arguments;
    }

    private List<String> read(String argument) {
        try {
            List<String> lines = UnicodeText.decode(Files.readAllBytes(Path.of(argument.substring(1))))
                    .lines()
                    .toList();
            List<String> arguments = new ArrayList<>();
            for (int i = 0; i < lines.size(); i++) {
                String where = argument + ", line " + (i + 1);
                arguments.addAll(readLine(lines.get(i).strip(), problem -> problems.add(where + ": " + problem)));
            }
            return arguments;
        } catch (CharacterCodingException e) {
            problems.add(argument + ": the flags file is not UTF-8");
        } catch (NoSuchFileException e) {
            problems.add(argument + ": the flags file does not exist");
        } catch (IOException | InvalidPathException e) {
            problems.add(argument + ": cannot read the flags file: " + e);
        }
        return List.of();
    }

    /**
     * Splits one line of a flags file into arguments. A value that is an existing path is never split, because the node
     * would then start without the data stored there.
     */
    private List<String> readLine(String line, Consumer<String> errors) {
        List<String> arguments = FlagsLine.split(line);
        String wholeValue = line.replaceFirst("^--[^=]*=", "");
        if (!arguments.isEmpty() && !arguments.get(0).endsWith(wholeValue) && isInUse(wholeValue)) {
            if (arguments.size() > 1) {
                errors.accept("this looks like several flags, but the path '" + wholeValue
                        + "' is in use. Rename the path and put each flag on its own line, or put the path in quotes");
            }
            return List.of(line);
        }
        if (arguments.stream().anyMatch(FlagsLine::hasOpenQuote)) {
            errors.accept("the closing quote is missing");
        }
        if (arguments.stream().skip(1).anyMatch(this::abandonsData)) {
            errors.accept(
                    Flag.STORAGE_PATH
                            + " follows another flag, and the default data directory contains data. To keep that data, delete the flag; to start empty, put it on its own line");
        }
        return arguments;
    }

    /**
     * Returns whether the argument sets {@code --storage.path} to a directory without node data while the default
     * directory has data. Versions up to 0.3.0 ignored a second flag on a line, and so stored their data in the default
     * directory.
     */
    private boolean abandonsData(String argument) {
        String prefix = Flag.STORAGE_PATH + "=";
        String variable = environment
                .getOrDefault(Flag.STORAGE_PATH.environmentVariable(), "")
                .strip();
        try {
            return argument.startsWith(prefix)
                    && !DataLayout.belongsToANode(Path.of(argument.substring(prefix.length())))
                    && DataLayout.belongsToANode(
                            variable.isEmpty() ? DefaultStorage.of(environment, Optional.empty()) : Path.of(variable));
        } catch (InvalidPathException e) {
            return false;
        }
    }

    private static boolean isInUse(String path) {
        try {
            return Files.exists(Path.of(path)) || Files.exists(DefaultStorage.beside(Path.of(path)));
        } catch (InvalidPathException e) {
            return false;
        }
    }
}

package dev.quorumgate.config;

import dev.quorumgate.common.text.Problems;
import dev.quorumgate.common.text.UnicodeText;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** {@code @FILE} among the arguments: the lines of the file take its place, as in the Pushgateway. */
final class ArgumentFiles {
    private static final int FILES_MAX = 100;

    private ArgumentFiles() {}

    /** Replaces each {@code @FILE} by the arguments in it, one a line. Lines that begin with {@code #} are comments. */
    static List<String> expand(List<String> commandLine, Problems<Flag> problems) {
        List<String> arguments = new ArrayList<>(commandLine);
        int filesRead = 0;
        for (int i = 0; i < arguments.size(); i++) {
            if (arguments.get(i).startsWith("@")) {
                String file = arguments.remove(i);
                if (++filesRead <= FILES_MAX) {
                    arguments.addAll(i, read(file, problems));
                } else if (filesRead == FILES_MAX + 1) {
                    problems.add(file + ": more than " + FILES_MAX + " files of arguments; does one name itself?");
                }
                i--; // the first of its lines may name another file
            }
        }
        return arguments;
    }

    private static List<String> read(String argument, Problems<Flag> problems) {
        try {
            return UnicodeText.decode(Files.readAllBytes(Path.of(argument.substring(1))))
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .toList();
        } catch (CharacterCodingException e) {
            problems.add(argument + ": the file of arguments is not UTF-8");
        } catch (NoSuchFileException e) {
            problems.add(argument + ": there is no file of arguments '" + e.getMessage() + "'");
        } catch (IOException | InvalidPathException e) {
            problems.add(argument + ": cannot read the file of arguments, one on each line: " + e);
        }
        return List.of();
    }
}

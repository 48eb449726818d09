package dev.quorumgate.cluster.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** Writes a version's {@link FormatConstants} to a file, and compares recorded values with the current ones. */
final class RecordedConstants {
    static final String FILE = "constants.txt";

    /** The file that maps old constant names to new ones, located next to the version directories. */
    static final String MOVES = "moved-constants.txt";

    private static final String EQUALS = " = ";

    private RecordedConstants() {}

    static void write(Path file, SortedMap<String, String> constants) throws IOException {
        Files.write(
                file,
                constants.entrySet().stream()
                        .map(each -> each.getKey() + EQUALS + each.getValue())
                        .toList());
    }

    /** Returns a line for each recorded constant that has since changed its value or been removed. */
    static List<String> findDifferences(Path version, Map<String, String> current) throws IOException {
        List<String[]> moves = Files.readAllLines(version.resolveSibling(MOVES)).stream()
                .map(line -> line.split(" +", -1))
                .filter(move -> move[0].equals("*")
                        || move[0].equals(version.getFileName().toString()))
                .toList();
        List<String> differences = new ArrayList<>();
        for (String line : Files.readAllLines(version.resolve(FILE))) {
            String[] recorded = line.split(EQUALS, 2);
            String name = recorded[0];
            for (String[] move : moves) {
                name = FormatConstants.isWithin(name, move[1]) ? move[2] + name.substring(move[1].length()) : name;
            }
            if (!FormatConstants.isExempt(name) && !recorded[1].equals(current.get(name))) {
                differences.add(name + " was " + recorded[1] + ", and is " + current.getOrDefault(name, "missing"));
            }
        }
        return differences;
    }
}

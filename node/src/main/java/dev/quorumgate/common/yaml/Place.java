package dev.quorumgate.common.yaml;

import java.nio.file.Path;
import org.yaml.snakeyaml.error.Mark;

/** A position in a file; lines and columns count from 1. */
public record Place(Path file, int line, int column) implements Comparable<Place> {
    /** Stands for a text whose file is not known. */
    public static final Path UNNAMED = Path.of("");

    public static Place of(Path file, Mark mark) {
        return new Place(file, mark.getLine() + 1, mark.getColumn() + 1);
    }

    public static Place beginOf(Path file) {
        return new Place(file, 1, 1);
    }

    /** Orders the places of one file. */
    @Override
    public int compareTo(Place other) {
        return line != other.line ? Integer.compare(line, other.line) : Integer.compare(column, other.column);
    }

    @Override
    public String toString() {
        return (file.equals(UNNAMED) ? "" : file + ":") + line + ":" + column;
    }
}

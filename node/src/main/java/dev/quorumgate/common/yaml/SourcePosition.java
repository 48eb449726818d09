package dev.quorumgate.common.yaml;

import java.nio.file.Path;
import org.yaml.snakeyaml.error.Mark;

/** A position in a file; lines and columns count from 1. */
public record SourcePosition(Path file, int line, int column) implements Comparable<SourcePosition> {
    /** Stands for a text whose file is not known. */
    public static final Path UNNAMED = Path.of("");

    public static SourcePosition of(Path file, Mark mark) {
        return new SourcePosition(file, mark.getLine() + 1, mark.getColumn() + 1);
    }

    public static SourcePosition beginOf(Path file) {
        return new SourcePosition(file, 1, 1);
    }

    /** Orders the places of one file. */
    @Override
    public int compareTo(SourcePosition other) {
        return line != other.line ? Integer.compare(line, other.line) : Integer.compare(column, other.column);
    }

    @Override
    public String toString() {
        return (file.equals(UNNAMED) ? "" : file + ":") + line + ":" + column;
    }
}

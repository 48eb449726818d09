package dev.quorumgate.common.yaml;

import java.nio.file.Path;
import org.yaml.snakeyaml.error.Mark;

/** A position in a YAML file. Lines and columns are 1-based. */
public record SourcePosition(Path file, int line, int column) implements Comparable<SourcePosition> {
    /** The placeholder path for YAML input that has no file name. */
    public static final Path UNNAMED = Path.of("");

    public static SourcePosition of(Path file, Mark mark) {
        return new SourcePosition(file, mark.getLine() + 1, mark.getColumn() + 1);
    }

    public static SourcePosition startOf(Path file) {
        return new SourcePosition(file, 1, 1);
    }

    /** Compares positions by line and then by column, ignoring the file. */
    @Override
    public int compareTo(SourcePosition other) {
        return line != other.line ? Integer.compare(line, other.line) : Integer.compare(column, other.column);
    }

    @Override
    public String toString() {
        return (file.equals(UNNAMED) ? "" : file + ":") + line + ":" + column;
    }
}

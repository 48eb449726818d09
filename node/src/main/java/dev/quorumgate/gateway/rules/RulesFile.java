package dev.quorumgate.gateway.rules;

import com.google.common.hash.Hashing;
import dev.quorumgate.common.tls.BoundedFileReader;
import dev.quorumgate.state.rules.Rules;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The content of {@code --rules.file}. One thread polls, and any thread may read. */
public final class RulesFile {
    /** How long new content must stay unchanged. Half a YAML file can be valid, and lack the access section. */
    static final Duration SETTLE_TIME = Duration.ofSeconds(2);

    /** A valid rules document. */
    public record Content(String text, String hash) {}

    /** The result of one read, of which exactly one part is present. */
    private record Reading(Optional<String> text, Optional<String> error) {}

    private final Path path;
    private @Nullable Reading latest;
    private long changedAtNanos;
    private boolean isSettled;
    private volatile Optional<Content> content = Optional.empty();
    private volatile Optional<String> problem = Optional.empty();
    private volatile Rules lastValidRules = Rules.NONE;

    public RulesFile(Path path) {
        this.path = path.toAbsolutePath();
    }

    public Path path() {
        return path;
    }

    /** Returns the last content that has settled, or empty if it is invalid or there is none yet. */
    public Optional<Content> content() {
        return content;
    }

    /** Returns the rules that {@link #poll} or {@link #requireValid} has last accepted. */
    public Rules lastValidRules() {
        return lastValidRules;
    }

    /** Returns why the last content that has settled is invalid. */
    public Optional<String> problem() {
        return problem;
    }

    /** Reads the file by its path, which follows the symbolic links that Kubernetes swaps. */
    public void poll(long nowNanos) {
        Reading reading = read();
        if (!reading.equals(latest)) {
            latest = reading;
            changedAtNanos = nowNanos;
            isSettled = false;
        } else if (!isSettled && nowNanos - changedAtNanos >= SETTLE_TIME.toNanos()) {
            isSettled = true;
            try {
                lastValidRules = parse(reading);
                problem = Optional.empty();
                content = reading.text.map(text -> new Content(text, hash(text)));
            } catch (IOException e) {
                problem = Optional.of(String.valueOf(e.getMessage()));
                content = Optional.empty();
            }
        }
    }

    /** Reads the file once, and throws with a line for each error if it is invalid. */
    public void requireValid() throws IOException {
        lastValidRules = parse(read());
    }

    public static String hash(String text) {
        return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString();
    }

    private Reading read() {
        try {
            // Reading a pipe would block, and a second read would find it empty.
            if (Files.exists(path) && !Files.isRegularFile(path)) {
                throw new IOException("'" + path + "' is not a regular file");
            }
            return new Reading(
                    Optional.of(RulesParser.normalizeLineEndings(BoundedFileReader.readText(path))), Optional.empty());
        } catch (IOException e) {
            return new Reading(Optional.empty(), Optional.of("--rules.file: " + e.getMessage()));
        }
    }

    private Rules parse(Reading reading) throws IOException {
        try {
            return RulesParser.parse(reading.text.orElseThrow(() -> new IOException(reading.error.orElseThrow())));
        } catch (InvalidRulesException e) {
            throw new IOException(
                    String.valueOf(e.getMessage())
                            .lines()
                            .map(line -> "--rules.file: " + path + ":" + line)
                            .collect(Collectors.joining("\n")),
                    e);
        }
    }
}

package dev.quorumgate.gateway.rules;

import com.google.common.hash.Hashing;
import dev.quorumgate.state.rules.Rules;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The content of {@code --rules.file}, which is a file or a directory. One thread polls, and any thread may read. */
public final class RulesFile {
    /** How long new content must stay unchanged. Half a YAML file can be valid, and lack the access section. */
    static final Duration SETTLE_TIME = Duration.ofSeconds(2);

    /** How long unchanged file attributes spare a read, which is costly for megabytes. NFS caches the attributes. */
    private static final Duration REREAD_PERIOD = Duration.ofSeconds(5);

    /** A valid rules document. */
    public record Content(Rules rules, String hash) {
        public String text() {
            return rules.text();
        }
    }

    /** The result of one read, of which exactly one part is present. */
    private record Reading(Optional<String> text, Optional<String> error) {}

    private final Path path;
    private @Nullable Reading latest;
    private long changedAtNanos;
    private boolean isSettled;
    private long readAtNanos;
    private Map<Path, Map<String, Object>> attributesAtRead = Map.of();
    private boolean hasSeenLinks;
    private volatile Optional<Path> detachedFile = Optional.empty();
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

    /** Returns a file that is mounted by itself, and whose source has been replaced. It will never change again. */
    public Optional<Path> detachedFile() {
        return detachedFile;
    }

    /** Reads the file by its path, which follows the symbolic links that Kubernetes swaps. */
    public void poll(long nowNanos) {
        Map<Path, Map<String, Object>> attributes = readAttributes();
        if (isSettled && attributes.equals(attributesAtRead) && nowNanos - readAtNanos < REREAD_PERIOD.toNanos()) {
            return;
        }
        detachedFile = findDetachedFile(attributes);
        attributesAtRead = attributes;
        readAtNanos = nowNanos;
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
                content = Optional.of(new Content(lastValidRules, hash(lastValidRules.text())));
            } catch (IOException e) {
                problem = Optional.of(String.valueOf(e.getMessage()));
                content = Optional.empty();
            }
        }
    }

    /** Reads the file once, and throws with a line for each error if it is invalid. */
    public void requireValid() throws IOException {
        detachedFile = findDetachedFile(readAttributes());
        lastValidRules = parse(read());
    }

    public static String hash(String text) {
        return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString();
    }

    private Map<Path, Map<String, Object>> readAttributes() {
        Map<Path, Map<String, Object>> attributes = new TreeMap<>();
        try {
            for (Path file : RulesText.listFiles(path)) {
                attributes.put(file, Files.readAttributes(file, "unix:ino,size,ctime,nlink"));
            }
            return attributes;
        } catch (IOException | UnsupportedOperationException e) {
            return Map.of(); // reading the file reports the cause
        }
    }

    /** Only a bind mount keeps a file without links reachable. Some file systems report no links for any file. */
    private Optional<Path> findDetachedFile(Map<Path, Map<String, Object>> attributes) {
        List<Path> unlinked = attributes.entrySet().stream()
                .filter(file -> Objects.equals(file.getValue().get("nlink"), 0))
                .map(Map.Entry::getKey)
                .toList();
        hasSeenLinks |= unlinked.size() < attributes.size();
        return unlinked.stream().findFirst().filter(any -> hasSeenLinks);
    }

    private Reading read() {
        try {
            RulesText.listFiles(path); // rejects a pipe
            return new Reading(Optional.of(RulesText.read(path)), Optional.empty());
        } catch (IOException e) {
            return new Reading(Optional.empty(), Optional.of("--rules.file: " + e.getMessage()));
        }
    }

    private Rules parse(Reading reading) throws IOException {
        if (reading.text.filter(lastValidRules.text()::equals).isPresent()) {
            return lastValidRules; // as at the first poll after the start
        }
        try {
            return RulesParser.parse(reading.text.orElseThrow(() -> new IOException(reading.error.orElseThrow())));
        } catch (InvalidRulesException e) {
            throw new IOException(
                    String.valueOf(e.getMessage())
                            .lines()
                            .map(line -> "--rules.file: " + RulesText.locateError(path.toString(), line))
                            .collect(Collectors.joining("\n")),
                    e);
        }
    }
}

package dev.quorumgate.gateway.rules;

import com.google.common.hash.Hashing;
import dev.quorumgate.cluster.model.HeapBudgets.RulesBudget;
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
import java.util.function.Supplier;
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
    private record Reading(Optional<String> text, Optional<RulesError> error) {
        boolean hasTextOf(Rules rules) {
            return text.filter(rules.text()::equals).isPresent();
        }
    }

    private final Path path;
    private final Supplier<RulesBudget> budget;
    private final Supplier<Rules> storedRules;
    private @Nullable Reading latest;

    /** The budget that the latest content has exceeded, or 0. */
    private long exceededBytes;

    private long changedAtNanos;
    private boolean isSettled;
    private long readAtNanos;
    private Map<Path, Map<String, Object>> attributesAtRead = Map.of();
    private boolean hasSeenLinks;
    private volatile Optional<Path> detachedFile = Optional.empty();
    private volatile Optional<Content> content = Optional.empty();
    private volatile Optional<String> problem = Optional.empty();
    private volatile List<RulesError> errors = List.of();
    private volatile Rules lastValidRules = Rules.NONE;

    /** Creates an instance for a process that only checks the file, and does not know the node's heap. */
    public RulesFile(Path path) {
        this(path, () -> RulesBudget.UNLIMITED, () -> Rules.NONE);
    }

    /**
     * Creates a node's instance.
     *
     * @param storedRules the cluster's rules. A file with the same text shares them, and so needs no budget
     */
    public RulesFile(Path path, Supplier<RulesBudget> budget, Supplier<Rules> storedRules) {
        this.budget = budget;
        this.storedRules = storedRules;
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

    /** Returns the parts of the {@link #problem} that can be traced to a file or line. */
    public List<RulesError> errors() {
        return problem.isPresent() ? errors : List.of();
    }

    /** Returns a file that is mounted by itself, and whose source has been replaced. It will never change again. */
    public Optional<Path> detachedFile() {
        return detachedFile;
    }

    /** Reads the file by its path, which follows the symbolic links that Kubernetes swaps. */
    public void poll(long nowNanos) {
        Rules stored = storedRules.get();
        if (isSettled && latest != null && latest.hasTextOf(stored)) {
            accept(stored);
        }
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
        } else if (isSettled ? hasGainedRoom() : nowNanos - changedAtNanos >= SETTLE_TIME.toNanos()) {
            isSettled = true;
            try {
                accept(parse(reading));
            } catch (IOException e) {
                problem = Optional.of(String.valueOf(e.getMessage()));
                content = Optional.empty();
            }
        }
    }

    private boolean hasGainedRoom() {
        return exceededBytes > 0 && budget.get().bytesMax() > exceededBytes + exceededBytes / 100;
    }

    @SuppressWarnings("ReferenceEquality") // an equal copy is replaced, to free its memory
    private void accept(Rules rules) {
        if (content.filter(current -> current.rules == rules).isEmpty()) {
            lastValidRules = rules;
            exceededBytes = 0;
            problem = Optional.empty();
            content = Optional.of(new Content(rules, hash(rules.text())));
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
            String file = e instanceof RulesText.UnreadableFileException unreadable ? unreadable.file() : "";
            return new Reading(Optional.empty(), Optional.of(new RulesError(file, "--rules.file: " + e.getMessage())));
        }
    }

    private Rules parse(Reading reading) throws IOException {
        exceededBytes = 0;
        for (Rules known : List.of(storedRules.get(), lastValidRules)) {
            if (reading.hasTextOf(known)) {
                return known; // as at the first poll after the start
            }
        }
        errors = reading.error.stream().toList();
        try {
            return RulesParser.parse(
                    reading.text.orElseThrow(
                            () -> new IOException(reading.error.orElseThrow().text())),
                    budget.get());
        } catch (RulesTooLargeException e) {
            exceededBytes = budget.get().bytesMax();
            throw new IOException(
                    "--rules.file: '" + path + "': " + e.getMessage() + "; " + RulesTooLargeException.REMEDY, e);
        } catch (InvalidRulesException e) {
            errors = e.errors();
            throw new IOException(
                    String.valueOf(e.getMessage())
                            .lines()
                            .map(line -> "--rules.file: " + RulesText.locateError(path.toString(), line))
                            .collect(Collectors.joining("\n")),
                    e);
        }
    }
}

package dev.quorumgate.http.pages.manual;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** A file of the bundled manual: a Markdown page, or an image or configuration file that a page links to. */
public final class ManualFile {
    public static final String INDEX_PATH = "docs/README.md";

    /** Matches a repository path. The pattern prevents path traversal out of the resource directory. */
    private static final Pattern VALID_PATH = Pattern.compile("README\\.md|([\\w-]+/){1,8}[\\w-]+\\.\\w+");

    /** The paths of earlier releases, which installed alert rules and bookmarks still use. Moves apply in order. */
    private static final List<Move> MOVES = List.of(
            new Move("^docker/OPERATING", "docs/operating"),
            new Move("^docker/runbooks", "docs/runbooks"),
            new Move("QuorumgateGroupOld", "QuorumgateJobOverdue"),
            new Move("QuorumgateGroupFails", "QuorumgateJobFailing"),
            new Move("^docs/pushgateway", "docs/differences"),
            new Move("^docs/(simulation|automatic-grouping)", "docs/reference/job-states"),
            new Move("^docs/older-versions", "docs/CHANGELOG"),
            new Move("^docs/operating/(failures|disk-and-memory)", "docs/runbooks/README"),
            new Move("^docs/operating/members", "docs/reference/members"),
            new Move("^docs/operating/sharding", "docs/reference/sizing"),
            new Move(
                    "^docs/(cli|configuration|differences|frameworks|http-api|limits|metrics|performance)",
                    "docs/reference/$1"));

    private record Move(String pattern, String replacement) {}

    private final String path;
    private final URL resource;

    private ManualFile(String path, URL resource) {
        this.path = path;
        this.resource = resource;
    }

    /** Returns the file with the given repository path, or empty if it is not bundled. */
    static Optional<ManualFile> find(String path) {
        return VALID_PATH.matcher(path).matches()
                ? Optional.ofNullable(ManualFile.class.getResource("/page/" + path))
                        .map(url -> new ManualFile(path, url))
                : Optional.empty();
    }

    /** Like {@link #find}, but also accepts the path that the file had in an earlier release. */
    public static Optional<ManualFile> findCurrentOrMoved(String path) {
        return find(path).or(() -> find(applyMoves(path)));
    }

    private static String applyMoves(String oldPath) {
        String path = oldPath;
        for (Move move : MOVES) {
            path = path.replaceFirst(move.pattern(), move.replacement());
        }
        return path;
    }

    String path() {
        return path;
    }

    /** Returns the file's URL, relative to the web UI. */
    String href() {
        return "docs?page=" + path;
    }

    public String name() {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    public boolean isPage() {
        return path.endsWith(".md");
    }

    public String contentType() {
        return path.endsWith(".svg") ? "image/svg+xml" : "text/plain; charset=utf-8";
    }

    public byte[] read() throws IOException {
        try (InputStream in = resource.openStream()) {
            return in.readAllBytes();
        }
    }
}

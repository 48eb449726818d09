package dev.quorumgate.http.push;

import com.google.common.hash.Hashing;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.request.PingKeys;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The group and the result that a ping's path names. Labels are name-value pairs, so an unpaired last segment is the
 * result. A last pair that may be a label or a result stays a label, and the ping is a failure that says so.
 */
record PingPath(GroupingKey key, Optional<PingResult> result) {
    static final String BASE = "/ping";

    private static final Pattern UUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){4}\\p{XDigit}{8}");
    private static final int PROJECT_LENGTH = 16;

    /** Matches label values that are more likely a suffix, after a segment too many or too few. */
    private static final Pattern MISPLACED_SUFFIX = Pattern.compile("(?i:start|fail|failed|failure)|KILL|TERM");

    /** Matches a host name such as {@code db1} in the place of a label name. */
    private static final Pattern HOST_NAME = Pattern.compile("[^@]*\\d");

    /**
     * Parses a path below {@link #BASE}.
     *
     * @throws RequestException if the path names no job, or has an invalid label
     */
    static PingPath parse(RequestPath path, String userAgent, NameRules nameRules) {
        GroupingKeyPath.checkPairCount(path);
        List<String> segments = toJobForm(path);
        Optional<PingResult> result = removeResult(segments, userAgent);
        return new PingPath(parseKey(segments, nameRules), result);
    }

    /** Returns the segments after {@link #BASE}, starting with {@code job/JOB} also for a Healthchecks URL. */
    private static List<String> toJobForm(RequestPath path) {
        List<String> segments =
                new ArrayList<>(List.of(path.decoded().replaceFirst("/$", "").split("/", -1)));
        segments.subList(0, 2).clear(); // the empty segment before the first slash, and "ping"
        if (segments.size() >= 2 && Set.of("job", "job@base64").contains(segments.get(0))) {
            return segments;
        }
        // A script with CRLF line endings appends a carriage return to the UUID or slug of a success.
        segments.replaceAll(String::strip);
        String first = segments.isEmpty() ? "" : segments.get(0);
        if (UUID.matcher(first).matches()) {
            segments.set(0, first.toLowerCase(Locale.ROOT));
            segments.add(0, GroupingKey.JOB);
        } else if (PingKeys.isWellFormed(first) && hasSlug(segments)) {
            // The key is a secret at Healthchecks, and labels reach dashboards and notifications.
            String digest =
                    Hashing.sha256().hashString(first, StandardCharsets.UTF_8).toString();
            segments.set(0, GroupingKey.JOB);
            segments.addAll(2, List.of("project", digest.substring(0, PROJECT_LENGTH)));
        } else {
            throw new RequestException(
                    RefusalReason.MALFORMED,
                    Reason.of(
                            "job name is required\na ping goes to /ping/job/JOB, or as in Healthchecks to /ping/UUID or /ping/KEY/SLUG, where KEY has 22 characters"));
        }
        return segments;
    }

    /** {@code /KEY/fail} lacks its slug, and must not be a success of the job "fail". */
    private static boolean hasSlug(List<String> segments) {
        return segments.size() > 2
                || (segments.size() == 2
                        && PingResult.parseHealthchecksSuffix(segments.get(1)).isEmpty());
    }

    /** Returns the result at the end of the path, and leaves only the grouping key in {@code segments}. */
    private static Optional<PingResult> removeResult(List<String> segments, String userAgent) {
        int last = segments.size() - 1;
        if (last == 1) {
            return Optional.empty();
        }
        String name = decode(segments.get(last - 1));
        String value = decode(segments.get(last));
        boolean isUnpaired = last % 2 == 0;
        // A base URL that ends in a slash leaves an empty segment before the suffix.
        if (isUnpaired || name.isEmpty()) {
            segments.subList(isUnpaired ? last : last - 1, last + 1).clear();
            return Optional.of(PingResult.parseSuffix(value).orElseGet(() -> PingResult.unreadable("/" + value)));
        }
        String text = "/" + name + "/" + value;
        Optional<PingResult> result = switch (name) {
            case "fail" -> Optional.of(PingResult.misplaced(name, text));
            // These are also ordinary label names, as in /state/CA or /state/0.
            case "s" -> Optional.empty();
            case "state", "success" ->
                ResultParameter.parse(name, value, text)
                        .filter(state -> state.isReadable()
                                && !PingResult.NUMBER.matcher(value).matches());
            default -> ResultParameter.parse(name, value, text);
        };
        if (result.isPresent()) {
            segments.subList(last - 1, last + 1).clear();
            return result;
        }
        // runitor always ends its path with the result.
        boolean precedesResult = HOST_NAME.matcher(name).matches() || userAgent.startsWith("runitor");
        return MISPLACED_SUFFIX.matcher(value.strip()).matches()
                        || (precedesResult && PingResult.looksLikeFailure(value))
                ? Optional.of(PingResult.misplaced(name, text))
                : Optional.empty();
    }

    private static String decode(String segment) {
        String bytes = new RequestPath("/" + segment).components().get(0);
        return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    private static GroupingKey parseKey(List<String> segments, NameRules nameRules) {
        return GroupingKeyPath.parse(new RequestPath(BASE + "/" + String.join("/", segments)), BASE, nameRules);
    }
}

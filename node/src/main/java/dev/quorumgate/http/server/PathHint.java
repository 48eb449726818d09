package dev.quorumgate.http.server;

import dev.quorumgate.metrics.model.GroupingKey;
import io.javalin.http.Context;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Suggests the path that the client probably meant, for the second line of a 404 or 405 response. */
final class PathHint {
    private static final String METRICS = "metrics";
    private static final Set<String> PUSH_METHODS = Set.of("PUT", "POST");
    private static final int PATH_LENGTH_MAX = 300;
    private static final Pattern HEALTHCHECKS_ID = Pattern.compile("[\\p{XDigit}-]{36}|[\\w-]{22}");

    /** The last path segments of other ingestion protocols, such as remote write. */
    private static final Set<String> OTHER_PROTOCOL_SUFFIXES = Set.of("write", "push", "import");

    /** Leading segments of paths that are unrelated to groups, and therefore get no hint. */
    private static final Set<String> UNRELATED_SEGMENTS = Set.of("-", "static", "admin", "v2");

    private PathHint() {}

    /** Returns the path suggestion preceded by a newline, or an empty string if there is no suggestion. */
    static String of(Context ctx) {
        String prefix = NormalizedRequest.of(ctx).prefix();
        List<String> components = Arrays.stream(Requests.rawPath(ctx).split("/", -1))
                .filter(component -> !component.isEmpty())
                .toList();
        if (components.stream().limit(4).anyMatch(UNRELATED_SEGMENTS::contains)) {
            return "";
        }
        String method = Requests.method(ctx);
        if (("/" + String.join("/", components)).endsWith("/v1/metrics") && !components.contains("api")) {
            return formatOtlpHint(prefix);
        }
        int jobIndex = components.indexOf(GroupingKey.JOB);
        if (jobIndex >= 0
                && jobIndex + 1 < components.size()
                && Requests.rawPath(ctx).length() <= PATH_LENGTH_MAX) {
            String group = buildGroupPath(components, jobIndex, prefix);
            return method.equals("GET")
                    ? "\nthe group is shown at GET " + prefix + ErrorResponses.API_V2 + "/groups/" + group
                    : "\ndid you mean " + prefix + "/" + METRICS + "/" + group + "?";
        }
        if (components.contains("ping")) {
            return "\na ping goes to " + prefix + "/ping/job/JOB";
        }
        // The URLs of the hosted Healthchecks service have no /ping.
        if (!components.contains(METRICS) && components.stream().anyMatch(HEALTHCHECKS_ID.asMatchPredicate())) {
            return "\na Healthchecks URL goes to " + prefix + "/ping/UUID or " + prefix + "/ping/KEY/SLUG";
        }
        if (!PUSH_METHODS.contains(method)) {
            return "";
        }
        // Aggregation gateways accept labels without a job.
        List<String> labels = components.subList(components.indexOf(METRICS) + 1, components.size());
        if (components.contains(METRICS)
                && !labels.isEmpty()
                && labels.size() % 2 == 0
                && Requests.rawPath(ctx).length() <= PATH_LENGTH_MAX) {
            return "\na push needs a job: " + prefix + "/" + METRICS + "/job/JOB/" + String.join("/", labels);
        }
        boolean isOtherProtocol =
                !components.isEmpty() && OTHER_PROTOCOL_SUFFIXES.contains(components.get(components.size() - 1));
        String otlpHint =
                components.size() <= 1 && OtlpResponse.encodingOf(ctx).isPresent() ? formatOtlpHint(prefix) : "";
        return otlpHint + (isOtherProtocol ? "\nremote write is not supported; text" : "\na push") + " goes to "
                + prefix + "/" + METRICS + "/job/JOB, then /NAME/VALUE for each further label";
    }

    /**
     * Builds a grouping key path with the job first, followed by all other labels, including any that preceded the job.
     */
    private static String buildGroupPath(List<String> components, int jobIndex, String prefix) {
        List<String> beforeJob = new ArrayList<>(components.subList(0, jobIndex));
        beforeJob.removeAll(List.of(prefix.replace("/", ""), METRICS, "api", "v1"));
        List<String> group = new ArrayList<>(components.subList(jobIndex, components.size()));
        if (beforeJob.size() % 2 == 0) {
            group.addAll(beforeJob);
        }
        return String.join("/", group);
    }

    private static String formatOtlpHint(String prefix) {
        return "\nan OTLP export is a POST to " + prefix + "/v1/metrics";
    }
}

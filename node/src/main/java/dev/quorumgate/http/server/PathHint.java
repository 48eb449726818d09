package dev.quorumgate.http.server;

import dev.quorumgate.metrics.model.GroupingKey;
import io.javalin.http.Context;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Suggests the path that the client probably meant, for the second line of a 404 or 405 response. */
final class PathHint {
    private static final String METRICS = "metrics";
    private static final Set<String> PUSHING = Set.of("PUT", "POST");
    private static final int SHOWN_MAX = 300;

    /** The last path segments of other ingestion protocols, such as remote write. */
    private static final Set<String> OF_OTHER_PROTOCOLS = Set.of("write", "push", "import");

    /** Leading segments of paths that are unrelated to groups, and therefore get no hint. */
    private static final Set<String> ELSEWHERE = Set.of("-", "static", "admin", "v2");

    private PathHint() {}

    /** Returns the path suggestion preceded by a newline, or an empty string if there is no suggestion. */
    static String of(Context ctx) {
        String prefix = NormalizedRequest.of(ctx).prefix();
        List<String> components = Arrays.stream(Requests.rawPath(ctx).split("/", -1))
                .filter(component -> !component.isEmpty())
                .toList();
        if (components.stream().limit(4).anyMatch(ELSEWHERE::contains)) {
            return "";
        }
        String method = Requests.method(ctx);
        if (("/" + String.join("/", components)).endsWith("/v1/metrics") && !components.contains("api")) {
            return otlp(prefix);
        }
        int job = components.indexOf(GroupingKey.JOB);
        if (job >= 0 && job + 1 < components.size() && Requests.rawPath(ctx).length() <= SHOWN_MAX) {
            String group = group(components, job, prefix);
            return method.equals("GET")
                    ? "\nthe group is shown at GET " + prefix + ErrorResponses.API_V2 + "/groups/" + group
                    : "\ndid you mean " + prefix + "/" + METRICS + "/" + group + "?";
        }
        if (components.contains("ping")) {
            return "\na ping goes to " + prefix + "/ping/job/JOB";
        }
        if (!PUSHING.contains(method)) {
            return "";
        }
        // Aggregation gateways accept labels without a job.
        List<String> labels = components.subList(components.indexOf(METRICS) + 1, components.size());
        if (components.contains(METRICS)
                && !labels.isEmpty()
                && labels.size() % 2 == 0
                && Requests.rawPath(ctx).length() <= SHOWN_MAX) {
            return "\na push needs a job: " + prefix + "/" + METRICS + "/job/JOB/" + String.join("/", labels);
        }
        boolean isOther = !components.isEmpty() && OF_OTHER_PROTOCOLS.contains(components.get(components.size() - 1));
        String export = components.size() <= 1 && OtlpResponse.encodingOf(ctx).isPresent() ? otlp(prefix) : "";
        return export + (isOther ? "\nremote write is not supported; text" : "\na push") + " goes to " + prefix + "/"
                + METRICS + "/job/JOB, then /NAME/VALUE for each further label";
    }

    /**
     * Builds a grouping key path with the job first, followed by all other labels, including any that preceded the job.
     */
    private static String group(List<String> components, int job, String prefix) {
        List<String> before = new ArrayList<>(components.subList(0, job));
        before.removeAll(List.of(prefix.replace("/", ""), METRICS, "api", "v1"));
        List<String> group = new ArrayList<>(components.subList(job, components.size()));
        if (before.size() % 2 == 0) {
            group.addAll(before);
        }
        return String.join("/", group);
    }

    private static String otlp(String prefix) {
        return "\nan OTLP export is a POST to " + prefix + "/v1/metrics";
    }
}

package dev.quorumgate.clustertests.promises;

import com.google.gson.JsonPrimitive;
import dev.quorumgate.differential.random.Chance;
import dev.quorumgate.differential.wire.Request;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Generates random pushes, deletions, queries and CLI commands for one job. Their results do not depend on data that
 * other jobs have left on the node.
 */
final class JobActions {
    private static final List<String> FAMILIES = List.of(
            "# HELP rows Loaded rows.\n# TYPE rows gauge\nrows VALUE\n",
            "untyped{session=\"x\"} VALUE\n",
            "# TYPE took histogram\ntook_bucket{le=\"1\"} 1\ntook_bucket{le=\"+Inf\"} 2\ntook_sum VALUE\ntook_count 2\n",
            "# TYPE wait summary\nwait{quantile=\"0.5\"} 1\nwait_sum VALUE\nwait_count 2\n");
    private static final String VIEWS =
            "# TYPE views_total counter\nviews_total{page=\"a\"} VALUE\nviews_total{page=\"b\"} 1\n";

    private final Chance chance;
    private final String job;

    JobActions(Chance chance, String job) {
        this.chance = chance;
        this.job = job;
    }

    /** Returns a push that creates the group whose only grouping label is {@code job}. */
    Action firstPush() {
        return new Action.Http(Kind.PUSH, Request.put("/metrics/job/" + job, metrics()));
    }

    Action push() {
        String target = "/metrics/job/" + group();
        return new Action.Http(
                Kind.PUSH,
                switch (chance.below(5)) {
                    case 0 -> Request.put(target, metrics());
                    case 1 -> Request.post(target, metrics(), "Idempotency-Key: " + job + chance.of("-a", "-b"));
                    case 2 ->
                        Request.post(
                                target,
                                "# TYPE seen counter\nseen_total 2 # {trace=\"a\"} 1 17\n# EOF\n",
                                "Content-Type: application/openmetrics-text; version=1.0.0");
                    case 3 ->
                        Request.post(
                                "/api/v2/push" + maybe("?dry_run=true"),
                                "{\"pushes\":[{\"labels\":{\"job\":\"%s\"},\"method\":\"%s\",\"body\":%s}]}"
                                        .formatted(job, chance.of("PUT", "POST"), new JsonPrimitive(metrics())),
                                "Content-Type: application/json");
                    default -> Request.post(target, metrics());
                });
    }

    Action deletion() {
        String guard = chance.of("", "&dry_run=true", "&expected_count=1");
        return new Action.Http(
                Kind.DELETION,
                chance.of(List.of(
                        Request.delete("/metrics/job/" + group()),
                        Request.delete("/api/v2/groups/job/" + group()),
                        Request.delete("/api/v2/groups?" + selection() + guard),
                        Request.delete("/api/v2/series/job/" + job + "?match=" + encoded(series()) + guard
                                + maybe("&exact=true")),
                        Request.post(
                                "/api/v2/trash/restore?search=job%3D" + job + maybe("&max_age_seconds=600"), ""))));
    }

    Action query() {
        return Action.get("/api"
                + chance.of(
                        "/v1/metrics",
                        "/v2/groups?" + selection() + maybe("&sort=" + order()) + maybe("&order=desc")
                                + maybe("&limit=1"),
                        "/v2/groups?q=" + job,
                        "/v2/groups/job/" + group() + chance.of("", "?metrics=true", "?metrics=false"),
                        "/v2/jobs?job=" + job + maybe("&offset=0&limit=5"),
                        "/v2/refused-pushes?job=" + job,
                        "/v2/trash?search=job%3D" + job + maybe("&max_age_seconds=600")));
    }

    Action command() {
        String group = " --job " + job + maybe(" -g instance=a");
        String guard = chance.of(" --yes", " --dry-run", " --expect 1");
        String line = chance.of(
                "push FILE" + group + maybe(" --replace") + maybe(" --dry-run") + maybe(" --idempotency-key " + job),
                "group get" + group,
                "group list" + maybe(" --match " + matchers()) + maybe(" --sort " + order()) + maybe(" --limit=1"),
                "group delete --match " + matchers() + guard,
                "group delete-series" + group + " --match " + series() + guard + maybe(" --exact"),
                "group restore --match " + matchers() + maybe(" --since 10m") + maybe(" --dry-run"),
                "job list --job " + job,
                "job refused --job " + job,
                "rules get");
        return new Action.Command(Kind.COMMAND, line, line.contains("FILE") ? metrics() : "");
    }

    private String metrics() {
        return (VIEWS + chance.of(FAMILIES)).replace("VALUE", chance.of("0", "1", "2.5", "1e6"));
    }

    private String group() {
        return job + chance.of("", "", "/instance/a", "/instance/b/zone/eu");
    }

    private String selection() {
        return chance.oneIn(3) ? "search=" + job + maybe("+zone%3Deu") : "match=" + encoded(matchers());
    }

    private String matchers() {
        return chance.of(
                        "{job=\"JOB\"}",
                        "job=\"JOB\"",
                        "{job=~\"JOB|none\",zone!=\"eu\"}",
                        "{job=\"JOB\",instance!~\"a.*\"}")
                .replace("JOB", job);
    }

    private String series() {
        return chance.of("views_total", "views_total{page=\"a\"}", "{page=~\"b|c\"}", "took");
    }

    private String order() {
        return chance.of("key", "age", "size", "last_failure");
    }

    private String maybe(String text) {
        return chance.oneIn(3) ? text : "";
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}

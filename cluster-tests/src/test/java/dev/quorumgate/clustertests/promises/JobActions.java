package dev.quorumgate.clustertests.promises;

import com.google.gson.JsonPrimitive;
import dev.quorumgate.differential.random.SeededRandom;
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

    private final SeededRandom random;
    private final String job;

    JobActions(SeededRandom random, String job) {
        this.random = random;
        this.job = job;
    }

    /** Returns a push that creates the group whose only grouping label is {@code job}. */
    Action firstPush() {
        return new Action.Http(ActionKind.PUSH, Request.put("/metrics/job/" + job, randomBody()));
    }

    Action randomPush() {
        String target = "/metrics/job/" + randomGroupPath();
        return new Action.Http(
                ActionKind.PUSH,
                switch (random.nextInt(5)) {
                    case 0 -> Request.put(target, randomBody());
                    case 1 -> Request.post(target, randomBody(), "Idempotency-Key: " + job + random.pick("-a", "-b"));
                    case 2 ->
                        Request.post(
                                target,
                                "# TYPE seen counter\nseen_total 2 # {trace=\"a\"} 1 17\n# EOF\n",
                                "Content-Type: application/openmetrics-text; version=1.0.0");
                    case 3 ->
                        Request.post(
                                "/api/v2/push" + randomlyInclude("?dry_run=true"),
                                "{\"pushes\":[{\"labels\":{\"job\":\"%s\"},\"method\":\"%s\",\"body\":%s}]}"
                                        .formatted(job, random.pick("PUT", "POST"), new JsonPrimitive(randomBody())),
                                "Content-Type: application/json");
                    default -> Request.post(target, randomBody());
                });
    }

    Action randomDeletion() {
        String guard = random.pick("", "&dry_run=true", "&expected_count=1");
        return new Action.Http(
                ActionKind.DELETION,
                random.pick(List.of(
                        Request.delete("/metrics/job/" + randomGroupPath()),
                        Request.delete("/api/v2/groups/job/" + randomGroupPath()),
                        Request.delete("/api/v2/groups?" + randomFilterParameter() + guard),
                        Request.delete("/api/v2/series/job/" + job + "?match=" + urlEncode(randomSeriesSelector())
                                + guard + randomlyInclude("&exact=true")),
                        Request.post(
                                "/api/v2/trash/restore?search=job%3D" + job + randomlyInclude("&max_age_seconds=600"),
                                ""))));
    }

    Action randomQuery() {
        return Action.get("/api"
                + random.pick(
                        "/v1/metrics",
                        "/v2/groups?" + randomFilterParameter() + randomlyInclude("&sort=" + randomSortKey())
                                + randomlyInclude("&order=desc") + randomlyInclude("&limit=1"),
                        "/v2/groups?q=" + job,
                        "/v2/groups/job/" + randomGroupPath() + random.pick("", "?metrics=true", "?metrics=false"),
                        "/v2/jobs?job=" + job + randomlyInclude("&offset=0&limit=5"),
                        "/v2/refused-pushes?job=" + job,
                        "/v2/trash?search=job%3D" + job + randomlyInclude("&max_age_seconds=600")));
    }

    Action randomCommand() {
        String group = " --job " + job + randomlyInclude(" -g instance=a");
        String guard = random.pick(" --yes", " --dry-run", " --expect 1");
        String line = random.pick(
                "push FILE" + group + randomlyInclude(" --replace") + randomlyInclude(" --dry-run")
                        + randomlyInclude(" --idempotency-key " + job),
                "group get" + group,
                "group list" + randomlyInclude(" --match " + randomMatchers())
                        + randomlyInclude(" --sort " + randomSortKey()) + randomlyInclude(" --limit=1"),
                "group delete --match " + randomMatchers() + guard,
                "group delete-series" + group + " --match " + randomSeriesSelector() + guard
                        + randomlyInclude(" --exact"),
                "group restore --match " + randomMatchers() + randomlyInclude(" --since 10m")
                        + randomlyInclude(" --dry-run"),
                "job list --job " + job,
                "job refused --job " + job,
                "rules get");
        return new Action.Command(ActionKind.COMMAND, line, line.contains("FILE") ? randomBody() : "");
    }

    private String randomBody() {
        return (VIEWS + random.pick(FAMILIES)).replace("VALUE", random.pick("0", "1", "2.5", "1e6"));
    }

    private String randomGroupPath() {
        return job + random.pick("", "", "/instance/a", "/instance/b/zone/eu");
    }

    private String randomFilterParameter() {
        return random.oneIn(3)
                ? "search=" + job + randomlyInclude("+zone%3Deu")
                : "match=" + urlEncode(randomMatchers());
    }

    private String randomMatchers() {
        return random.pick(
                        "{job=\"JOB\"}",
                        "job=\"JOB\"",
                        "{job=~\"JOB|none\",zone!=\"eu\"}",
                        "{job=\"JOB\",instance!~\"a.*\"}")
                .replace("JOB", job);
    }

    private String randomSeriesSelector() {
        return random.pick("views_total", "views_total{page=\"a\"}", "{page=~\"b|c\"}", "took");
    }

    private String randomSortKey() {
        return random.pick("key", "age", "size", "last_failure");
    }

    private String randomlyInclude(String text) {
        return random.oneIn(3) ? text : "";
    }

    private static String urlEncode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}

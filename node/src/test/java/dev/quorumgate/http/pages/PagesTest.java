package dev.quorumgate.http.pages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.SharedServer;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.state.select.PromQl;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Verifies that the web UI shows the stored data and its freshness without JavaScript, and that pushed strings are
 * rendered safely.
 */
class PagesTest extends SharedServer {
    private static final RaftStatus WITHOUT_LEADER =
            new RaftStatus(RaftStatus.Role.CANDIDATE, Optional.empty(), 8, 41, 40, -1, TestServer.RAFT_CONFIGURATION);

    private final Optional<RaftStatus> defaultStatus = server.status;

    @AfterEach
    void resetClusterStatus() {
        server.log.stopFailingReads();
        server.status = defaultStatus;
        server.report = SampleReport.of("n1").build();
        server.view = new ClusterView(SampleReport.MEMBERS, Map.of(), Map.of());
        server.pushesRefused = false;
        server.readiness.markReady();
    }

    @Test
    void listsGroupsWithTheirLabelsAndSizes() throws IOException {
        server.put("/metrics/job/etl-a/zone/eu", "m{x=\"1\"} 1\nm{x=\"2\"} 2\nn 3\n");

        String page = server.get("/groups").text();

        assertThat(page)
                .contains(
                        "href=\"group?job=etl-a&amp;zone=eu\"",
                        ">1 group</strong>",
                        "<td class=\"n wide\">3</td>",
                        "<li>n <b>3</b>",
                        "<li>m (2 series)");
    }

    @Test
    void showsReasonAndSourceOfLastFailedPush() throws IOException {
        server.grantAdminToEveryone();

        server.put("/metrics/job/a", "# TYPE m gauge\nm 1\n");
        server.put("/metrics/job/b", "# TYPE m counter\nm 1\n");

        String page = server.get("/groups").text();

        assertThat(page)
                .contains("Push rejected", "127.0.0.1:", "1 failing")
                .containsPattern(
                        "class=\"failure\"[^§]*m was sent as counter, but .job=\"a\". already exposes it as gauge");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '§', textBlock = """
            job=~"etl-.*"                     | 2
            {job="etl-a"}                     | 1
            job!="etl-a",zone=""              | 1
            ETL                               | 2
            eu                                | 1
            "zone"="eu"                       | 1
            nobody                            | 0
            """)
    void findsGroupsByMatchersOrByText(String search, int count) throws IOException {
        server.put("/metrics/job/etl-a/zone/eu", "m 1\n");
        server.put("/metrics/job/etl-b", "m 1\n");
        server.put("/metrics/job/report/zone/us", "m 1\n");

        Reply reply = server.get("/groups?q=" + urlEncode(search));

        assertThat(reply.status()).isEqualTo(200);
        assertThat(reply.text()).contains("<strong id=\"total\">" + count + "</strong> of 3 groups match");
    }

    @Test
    void showsMatcherErrorPositionAndKeepsInput() throws IOException {
        Reply reply = server.get("/?q=" + urlEncode("job="));

        assertThat(reply.status()).isEqualTo(400);
        assertThat(reply.text())
                .contains("value=\"job=\"", "aria-invalid=\"true\"", "at character 5: expected a value in quotes");
    }

    @Test
    void paginatesForwardAndBackward() throws IOException {
        for (int i = 0; i < 120; i++) {
            server.put("/metrics/job/j" + (1000 + i), "m 1\n");
        }

        String second = followLink(server.get("/?sort=key").text(), "next");
        String third = followLink(second, "next");

        assertThat(second)
                .contains("51–100 of 120", "job=j1050\"", "job=j1099\"")
                .doesNotContain("job=j1049\"");
        assertThat(third).contains("101–120 of 120").doesNotContain("rel=\"next\"");
        assertThat(followLink(third, "prev")).contains("51–100 of 120", "job=j1050\"");
        assertThat(followLink(second, "prev"))
                .contains("1–50 of 120", "job=j1000\"")
                .doesNotContain("rel=\"prev\"");
    }

    @Test
    void listsNewestGroupFirstWithSortLink() throws IOException {
        server.put("/metrics/job/a", "m 1\n");
        server.put("/metrics/job/b", "m 1\n");

        String newest = server.get("/groups").text();

        assertThat(newest).contains("aria-sort=\"descending\"><a href=\"groups?sort=age&amp;order=desc\"");
        assertThat(newest.indexOf("group?job=b")).isLessThan(newest.indexOf("group?job=a"));
    }

    @Test
    void offersToDeleteSearchResults() throws IOException {
        server.put("/metrics/job/etl-a/zone/etl", "m 1\n");

        assertThat(server.get("/groups?q=etl").text())
                .contains(
                        "data-delete-all=\"api/v2/groups?search=etl&amp;all=true\" data-count=\"1\">Delete this group…");
        assertThat(server.get("/groups?q=" + urlEncode("job!=\"\"")).text())
                .doesNotContain("data-delete-all")
                .contains("--web.enable-admin-api");
        assertThat(server.get("/groups").text()).doesNotContain("data-delete-all");
    }

    @Test
    void offersToDeleteAllGroupsIfAdminApiIsEnabled() throws IOException {
        try (TestServer admin = TestServer.builder().enableAdminApi().start()) {
            admin.put("/metrics/job/a", "m 1\n");

            assertThat(admin.get("/groups").text())
                    .contains("data-delete-all=\"api/v2/groups?all=true\" data-count=\"1\"");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<script>alert(1)</script>",
                "\"><img src=x onerror=alert(1)>",
                "' onmouseover='alert(1)",
                "</title></textarea><svg/onload=alert(1)>",
                "emoji \uD83D\uDE80 and \u202E",
            })
    void escapesHtmlInLabelsHelpAndSearch(String hostile) throws IOException {
        String value = Base64.getUrlEncoder().encodeToString(hostile.getBytes(StandardCharsets.UTF_8));
        server.put(
                "/metrics/job/a/x@base64/" + value,
                "# HELP m " + hostile + "\nm{l=\"" + hostile.replace("\"", "\\\"") + "\"} 1\n");

        String list = server.get("/groups").text();
        String query =
                list.replaceFirst("(?s).*href=\"(group\\?[^\"]*)\".*", "$1").replace("&amp;", "&");
        String group = server.get("/" + query).text();
        String searchPage =
                server.get("/groups?q=" + urlEncode(PromQl.quote(hostile))).text();

        for (String page : List.of(list, group, searchPage)) {
            assertThat(page)
                    .doesNotContain("<script>", "<img", "<svg/", "</textarea>")
                    .contains("</html>");
            assertThat(unescapeHtml(page)).contains("<span class=\"value\">\"" + hostile + "\"</span>");
        }
        assertThat(unescapeHtml(group)).contains("<p class=\"help\">" + hostile + "</p>");
        assertThat(unescapeHtml(searchPage.replaceFirst("(?s).* type=\"search\" value=\"([^\"]*)\".*", "$1")))
                .isEqualTo(PromQl.quote(hostile));
    }

    private static String unescapeHtml(String html) {
        return html.replace("&lt;", "<")
                .replace("&gt;", ">")
                .replace("&#34;", "\"")
                .replace("&#39;", "'")
                .replace("&amp;", "&");
    }

    @ParameterizedTest
    @ValueSource(strings = {"M\u00fcnchen", "a.b*c", "x\\Ey\\", "q\"{}", "\uD83D\uDE80"})
    void labelLinksToMatchingGroups(String text) throws IOException {
        String value = Base64.getUrlEncoder().encodeToString(("at " + text + "!").getBytes(StandardCharsets.UTF_8));
        server.put("/metrics/job/a/x@base64/" + value, "m 1\n");
        server.put("/metrics/job/b", "m 1\n");

        String labelLink =
                server.get("/groups").text().replaceFirst("(?s).*<a class=\"label\" href=\"([^\"]*)\".*", "$1");

        assertThat(server.get("/" + unescapeHtml(labelLink)).text())
                .contains("<strong id=\"total\">1</strong> of 2 groups match", "data-count=\"1\"");
    }

    @Test
    void showsPreviousPageWhenLastPageBecomesEmpty() throws IOException {
        for (int i = 0; i < 101; i++) {
            server.put("/metrics/job/j" + (1000 + i), "m 1\n");
        }
        String third = findLink(followLink(server.get("/?sort=key").text(), "next"), "next");
        assertThat(server.get(third).text()).contains("101–101 of 101", "job=j1100\"");

        server.delete("/metrics/job/j1100");

        assertThat(server.get(third).text())
                .contains("51–100 of 100", "job=j1099\"", "rel=\"prev\"")
                .doesNotContain("No groups match");
    }

    @Test
    void distinguishesSeriesWithLongCommonPrefix() throws IOException {
        String prefix = "v".repeat(2000);
        server.put("/metrics/job/a", "m{x=\"" + prefix + "a\"} 1\nm{x=\"" + prefix + "b\"} 2\n");

        List<String> keys = Pattern.compile("<tr data-key=\"([^\"]*)\"")
                .matcher(server.get("/group?job=a").text())
                .results()
                .map(match -> match.group(1))
                .toList();

        assertThat(keys).hasSize(2).doesNotHaveDuplicates();
    }

    @ParameterizedTest(name = "{0} families of {1} series with {2} buckets, and labels of {3} characters")
    @CsvSource({
        "1, 1000, 0, 40",
        "500, 3, 0, 40",
        "4, 100, 12, 40",
        "1, 20, 500, 10",
        "1, 2, 30, 8000",
        "150, 3, 12, 40",
        "150, 1, 30, 40"
    })
    void pageOfLargeGroupStaysUnder300Kb(int families, int series, int buckets, int length) throws IOException {
        StringBuilder body = new StringBuilder();
        for (int f = 0; f < families; f++) {
            body.append("# TYPE m").append(f).append(buckets == 0 ? " gauge\n" : " histogram\n");
            for (int s = 0; s < series; s++) {
                String labels = "x=\"" + "v".repeat(length) + s + "\"";
                for (int b = 0; b < buckets; b++) {
                    body.append("m%d_bucket{%s,le=\"%d\"} %d\n".formatted(f, labels, b, b));
                }
                body.append(
                        buckets == 0
                                ? "m%d{%s} 1\n".formatted(f, labels)
                                : "m%1$d_bucket{%2$s,le=\"+Inf\"} 999\nm%1$d_sum{%2$s} 1\nm%1$d_count{%2$s} 999\n"
                                        .formatted(f, labels));
            }
        }
        try (TestServer large = TestServer.builder().start()) {
            assertThat(large.put("/metrics/job/a", body.toString()).status()).isEqualTo(200);

            assertThat(large.get("/group?job=a").body().length).isLessThan(300_000);
        }
    }

    @ParameterizedTest(name = "{0} histograms of {1} series")
    @CsvSource({"2, 13", "40, 1"})
    void histogramsHideNoValueOfLaterMetrics(int families, int series) throws IOException {
        StringBuilder body = new StringBuilder("z{x=\"a\"} 4711\nz{x=\"b\"} 4712\nzz 4713\n");
        for (int f = 0; f < families; f++) {
            body.append("# TYPE h%d histogram\n".formatted(f));
            for (int s = 0; s < series; s++) {
                for (int b = 0; b < 14; b++) {
                    body.append("h%d_bucket{x=\"%d\",le=\"%d\"} 0\n".formatted(f, s, b));
                }
                body.append("h%d_count{x=\"%d\"} %d\n".formatted(f, s, 9000 + f));
            }
        }
        server.put("/metrics/job/a", body.toString());

        String page = server.get("/group?job=a").text();

        assertThat(page).contains(">4711<", ">4712<", ">4713<", "__metric=");
        for (int f = 0; f < families; f++) {
            assertThat(page).containsPattern(">" + (9000 + f) + "(<| observations)");
        }
    }

    @Test
    void showsCloseBucketBoundsExactly() throws IOException {
        server.put("/metrics/job/a", """
                # TYPE h histogram
                h_bucket{le="0.99995"} 1
                h_bucket{le="0.99999"} 2
                h_bucket{le="1"} 3
                h_count 3
                """);

        assertThat(server.get("/group?job=a").text()).contains("≤ 0.99995<", ">0.99995 to 0.99999<", ">0.99999 to 1<");
    }

    @Test
    void fullGroupListStaysUnder300Kb() throws IOException {
        for (int i = 0; i < 60; i++) {
            String group = "/metrics/job/j" + i + "/instance/" + "i".repeat(60) + "/zone/" + "z".repeat(60) + "/team/"
                    + "t".repeat(60);
            server.put(group, "m%d 1\n".formatted(i % 2));
            server.put(group, "# TYPE m%d counter\nm%d 1\n".formatted(1 - i % 2, 1 - i % 2));
        }

        Reply reply = server.get("/groups");

        assertThat(reply.text()).contains("1–50 of 60");
        assertThat(reply.body().length).isLessThan(300_000);
        assertThat(server.get("/groups?q=j" + ",".repeat(5000)).body().length).isLessThan(300_000);
    }

    @Test
    void truncatesLongLabelAndShowsOmittedLength() throws IOException {
        String label = "v".repeat(10_240);
        server.put("/metrics/job/" + label, "m 1\n");

        assertThat(server.get("/").text()).contains("v… (10,080 more characters)");
        assertThat(server.get("/group?job=" + label).text()).contains("\"" + label + "\"");
    }

    @Test
    void showsFamiliesOfEachType() throws IOException {
        server.put("/metrics/job/a/zone/eu", """
                # HELP g a gauge
                # TYPE g gauge
                g{x="1"} 2
                g{x="2"} 4
                # TYPE t_timestamp_seconds gauge
                t_timestamp_seconds 1.7e+09
                # TYPE s summary
                s{quantile="0.5"} 1
                s{quantile="0.9"} 4
                s_sum 10
                s_count 4
                # TYPE h histogram
                h_bucket{le="1"} 2
                h_bucket{le="5"} 8
                h_bucket{le="+Inf"} 9
                h_sum 20
                h_count 9
                """);

        String page = server.get("/group?zone=eu&job=a").text();

        assertThat(page)
                .contains(
                        "<span class=\"type\">gauge</span>",
                        "<span class=\"type\">summary</span>",
                        "<span class=\"type\">histogram</span>",
                        "a gauge",
                        "width=\"50.0\"",
                        ">1700000000<",
                        "2023-11-14T22:13:20Z",
                        "q 0.9",
                        "Histogram of 3 buckets; most observations, 6, are in 1 to 5",
                        "<title>&gt; 5: 1</title>",
                        "curl -X DELETE http://test/metrics/job/a/zone/eu<",
                        "h_bucket{instance=\"\",job=\"a\",zone=\"eu\",le=\"5\"} 8");
    }

    @Test
    void returns404ForUnknownGroup() throws IOException {
        for (String target : List.of("/group?job=a", "/group", "/group?zone=eu", "/group?job=a&job=b")) {
            Reply reply = server.get(target);
            assertThat(reply.status()).as(target).isEqualTo(404);
            assertThat(reply.text()).contains("<h1>No such group</h1>");
        }
    }

    @Test
    void servesGroupAsPushableText() throws IOException {
        server.put("/metrics/job/a", "# HELP m some\n# TYPE m gauge\nm{x=\"1\"} 2\n");

        Reply reply = server.get("/group.txt?job=a");

        assertThat(reply.header("Content-Type")).isEqualTo("text/plain; charset=utf-8");
        assertThat(reply.text()).isEqualTo("# HELP m some\n# TYPE m gauge\nm{instance=\"\",job=\"a\",x=\"1\"} 2\n");
        assertThat(server.put("/metrics/job/a", reply.text()).status()).isEqualTo(200);
    }

    @Test
    void showsExampleCommandsWhenStoreIsEmpty() throws IOException {
        assertThat(server.get("/").text())
                .contains(
                        "@- http://test/metrics/job/some_job<",
                        "- targets: [\"test\"]",
                        "push_to_gateway('http://test'");
    }

    @Test
    void exampleCommandsIncludeRoutePrefix() throws IOException {
        try (TestServer prefixed = TestServer.builder()
                .externalUrl("https://some.org/pg")
                .routePrefix("/pg")
                .start()) {
            assertThat(prefixed.get("/pg/").text())
                    .contains(
                            "@- https://some.org/pg/metrics/job/some_job<",
                            "metrics_path: /pg/metrics",
                            "- targets: [\"some.org\"]",
                            "push.New(\"https://some.org/pg\"",
                            ".address(\"some.org/pg\").scheme(Scheme.HTTPS)");
        }
    }

    @Test
    void showsLocalDataWithWarningWithoutQuorum() throws IOException {
        server.put("/metrics/job/a", "m 1\n");
        server.log.failReads(new ReadUnavailableException("n2, n3 do not answer"));

        for (String target : List.of("/", "/group?job=a", "/cluster", "/status")) {
            Reply reply = server.get(target);
            assertThat(reply.status()).as(target).isEqualTo(200);
            assertThat(reply.text()).contains("<strong>The cluster has no quorum.</strong> N2, n3 do not answer.");
        }
        assertThat(server.get("/groups").text()).contains("group?job=a");
    }

    @Test
    void doesNotWaitForQuorumWithoutKnownLeader() throws IOException {
        server.log.holdCommandsAndReads();
        server.status = Optional.of(WITHOUT_LEADER);

        String page = server.get("/cluster").text();

        assertThat(page).contains("This node has no leader", ">No leader<");
        assertThat(server.log.pendingCount()).isZero();
    }

    @Test
    void showsNoticeIfQuorumConfirmationTimesOut() throws IOException {
        server.log.holdCommandsAndReads();

        assertThat(server.get("/").text())
                .contains("<strong>Not confirmed.</strong> A quorum did not confirm within 1000 ms");
    }

    @Test
    void clusterPageShowsReachableAndUnreachableMembers() throws IOException {
        setReachableMembers(
                SampleReport.of("n1"),
                SampleReport.of("n2")
                        .role(RaftStatus.Role.LEADER)
                        .withFollower("n3", 1_234, Duration.ofMillis(4_300))
                        .withJoiningNode(SampleReport.member("n5")),
                SampleReport.of("n4").role(RaftStatus.Role.NON_VOTER).markDrained());

        String page = server.get("/cluster").text();

        assertThat(page)
                .contains(
                        "<dd id=\"leader\"><span class=\"mono\">n2</span>",
                        "<dd id=\"answering\">3 of 4</dd>",
                        "Degraded: 2 of 3 members up, n3 unreachable. If another member fails, pushes will fail.",
                        "quorumgate member add n5=n5.host:9191:9192",
                        "Cluster ID <code>c-1</code>");
        assertThat(findMemberRow(page, "n1"))
                .contains("this node", ">follower<", "ready", ">40<", ">5 GiB<", ">0.1.0<", ">5 min<");
        assertThat(findMemberRow(page, "n3")).contains(">unreachable<", "no answer from n3", ">unknown<", ">4 s<");
        assertThat(findMemberRow(page, "n4")).contains(">non-voter<", ">drained<", "an operator has drained this node");
    }

    @Test
    void clusterPageReportsNoLeaderWithoutQuorum() throws IOException {
        setReachableMembers(SampleReport.of("n1"));
        server.log.failReads(new ReadUnavailableException("n2, n3 do not answer"));

        assertThat(server.get("/cluster").text()).contains(">No leader<", "No leader: 1 of 3 members up");
    }

    @Test
    void showsAllAlarmsOnClusterPageAndLocalAlarmsEverywhere() throws IOException {
        setReachableMembers(
                SampleReport.of("n1"),
                SampleReport.of("n2")
                        .role(RaftStatus.Role.LEADER)
                        .alarm(Alarm.Kind.NOSPACE, "1 GiB is free")
                        .withPushRejection("the disk of n2 is nearly full"));

        String cluster = server.get("/cluster").text();
        server.pushesRefused = true;
        String groups = server.get("/").text();
        server.report = SampleReport.of("n1")
                .alarm(Alarm.Kind.CLOCK_SKEW, "it is an hour late")
                .build();

        assertThat(cluster)
                .contains(
                        "NOSPACE on n2 since",
                        "1 GiB is free.",
                        "Pushes are rejected:",
                        "The disk of n2 is nearly full.");
        assertThat(groups)
                .contains("Pushes are rejected:", "the Cluster page shows which")
                .doesNotContain("NOSPACE on n2");
        for (String target : List.of("/", "/group?job=a", "/status")) {
            assertThat(server.get(target).text()).as(target).contains("CLOCK_SKEW on n1 since", "It is an hour late.");
        }
    }

    @Test
    void drainedNodeShowsWhetherPageIsUpToDate() throws IOException {
        server.readiness.setDrained(true);
        server.report = SampleReport.of("n1").markDrained().build();
        try {
            assertThat(server.get("/").text())
                    .contains("Not ready.", "quorumgate undrain. This page is current.", "follower, drained")
                    .doesNotContain("no quorum");
            server.log.failReads(new ReadUnavailableException("n2, n3 do not answer"));
            assertThat(server.get("/").text())
                    .contains(
                            "quorumgate undrain. This page may be out of date.",
                            "<strong>The cluster has no quorum.</strong>");
        } finally {
            server.readiness.setDrained(false);
        }
    }

    @Test
    void statusPageShowsMembershipAndDiskSpace() throws IOException {
        assertThat(server.get("/status").text())
                .contains(
                        "3 voting members, 1 non-voting",
                        "5 GiB of 20 GiB (pushes are rejected below 1 GiB)",
                        "c-1",
                        "n2");
    }

    /** Sets the cluster view so that only the members with the given reports are reachable. */
    private void setReachableMembers(SampleReport... reports) {
        server.view = new ClusterView(
                SampleReport.MEMBERS,
                Arrays.stream(reports)
                        .map(SampleReport::build)
                        .collect(Collectors.toMap(report -> report.self().id(), Function.<NodeReport>identity())),
                Map.of(SampleReport.member("n3").id(), "no answer from n3.host:9192: connection refused"));
    }

    private static String findMemberRow(String page, String member) {
        return page.replaceFirst("(?s).*<tr data-key=\"" + member + "\">(.*?)</tr>.*", "$1");
    }

    @Test
    void contentSecurityPolicyAllowsOnlySameOriginResources() throws IOException {
        Reply reply = server.get("/groups");

        assertThat(reply.header("Content-Security-Policy"))
                .startsWith("default-src 'none'; script-src 'self'; style-src 'self';")
                .doesNotContain("unsafe")
                .contains("frame-ancestors 'none'");
        assertThat(reply.header("Content-Type")).isEqualTo("text/html; charset=utf-8");
        assertThat(reply.text())
                .doesNotContain(" style=", "<style", " onclick", "javascript:", "http://www", "https://");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/",
                "/groups",
                "/refused",
                "/trash",
                "/credentials",
                "/docs",
                "/cluster",
                "/status",
                "/group?job=a",
                "/job?name=a"
            })
    void usesOnlyRelativeLinks(String target) throws IOException {
        try (TestServer prefixed = TestServer.builder().routePrefix("/pg").start()) {
            prefixed.put("/pg/metrics/job/a", "m 1\n");

            assertThat(prefixed.get("/pg" + target).text())
                    .contains("href=\"static/page.css\"")
                    .doesNotContain("href=\"/", "src=\"/", "action=\"/");
        }
    }

    @Test
    void returns304ForMatchingEtag() throws IOException {
        server.put("/metrics/job/a", "m 1\n");
        String etag = server.get("/").header("ETag");

        assertThat(server.get("/", "If-None-Match: " + etag).status()).isEqualTo(304);
        assertThat(server.get("/?q=a", "If-None-Match: " + etag).status()).isEqualTo(200);
        server.put("/metrics/job/b", "m 1\n");
        assertThat(server.get("/", "If-None-Match: " + etag).status()).isEqualTo(200);
        Reply style = server.get("/static/page.css");
        assertThat(server.get("/static/page.css", "If-None-Match: " + style.header("ETag"))
                        .status())
                .isEqualTo(304);
    }

    @Test
    void compressesPageIfClientAcceptsGzip() throws IOException {
        server.put("/metrics/job/a", "m 1\n");

        Reply reply = server.get("/groups", "Accept-Encoding: gzip, deflate, br");

        assertThat(reply.header("Content-Encoding")).isEqualTo("gzip");
        String page = new String(
                new GZIPInputStream(new ByteArrayInputStream(reply.body())).readAllBytes(), StandardCharsets.UTF_8);
        assertThat(page).contains("group?job=a", "</html>");
    }

    @Test
    void showsHistogramWithInfiniteCount() throws IOException {
        assertThat(server.put(
                                "/metrics/job/a",
                                "# TYPE h histogram\nh_bucket{le=\"1\"} 1\nh_bucket{le=\"+Inf\"} +Inf\nh_sum 1\nh_count +Inf\n")
                        .status())
                .isEqualTo(200);

        assertThat(server.get("/group?job=a").status()).isEqualTo(200);
    }

    @Test
    void appliesThemeFromCookie() throws IOException {
        assertThat(server.get("/", "Cookie: quorumgate-theme=dark").text()).contains("data-theme=\"dark\"");
        assertThat(server.get("/", "Cookie: quorumgate-theme=x").text()).contains("data-theme=\"auto\"");
    }

    @ParameterizedTest(name = "{0} {1} with \"{2}\"")
    @CsvSource(delimiter = '|', textBlock = """
            DELETE | /metrics/job/a        | Sec-Fetch-Site: cross-site  | 403
            DELETE | /metrics/job/a        | Sec-Fetch-Site: same-site   | 403
            DELETE | /metrics/job/a        | Sec-Fetch-Site: same-origin | 202
            DELETE | /metrics/job/a        | Sec-Fetch-Site: none        | 202
            DELETE | /metrics/job/a        | Origin: http://evil         | 202
            DELETE | /api/v2/groups/job/a  | Sec-Fetch-Site: cross-site  | 403
            POST   | /api/v2/push          | Origin: http://evil         | 403
            POST   | /api/v2/push          | Origin: http://test         | 415
            POST   | /api/v2/push          | Origin: null                | 403
            POST   | /metrics/job/a        | Origin: http://evil         | 200
            PUT    | /metrics/job/a        | Sec-Fetch-Site: cross-site  | 200
            """)
    void rejectsCrossSiteRequestsOnCsrfProtectedRoutes(String method, String target, String header, int status)
            throws IOException {
        assertThat(server.request(method, target, "", header).status()).isEqualTo(status);
    }

    private static String followLink(String page, String relation) throws IOException {
        return server.get(findLink(page, relation)).text();
    }

    private static String findLink(String page, String relation) {
        return "/" + unescapeHtml(page.replaceFirst("(?s).*rel=\"" + relation + "\" href=\"([^\"]*)\".*", "$1"));
    }

    private static String urlEncode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}

package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;

/**
 * The jobs of the previous release's manual, which run once a day. Some of them fail, stop, expire or are retired
 * within {@link #DAYS}.
 */
record ManualJobs(TestCluster cluster, Instant firstDay) {
    static final int DAYS = 21;

    private static final String UUID = "5bf66975-d4c7-4bf5-bcc8-b8d8a82ea278";
    private static final String RULES = """
            rules:
              - {match: '{job="settle"}', schedule: '%d %d * * *', failed_when: 'settle_success == 0'}
              - {match: '{job="functions"}', aggregate: true}
              - {match: '{job="archive"}', expected_every: 1d, expire_after: 5s, keep_push_time: 30d}
              - {match: '{job="report"}', expected_every: 1d, expire_after: 5s, keep_push_time: 0s}
              - {match: '{job=~"index-(a|b)"}', expected_every: 1d, labels: {team: search, severity: critical}}
              - {match: '{job="%s"}', expected_every: 1d}
            """;
    private static final String EXPORT = """
            {"resourceMetrics": [{
              "resource": {"attributes": [{"key": "service.name", "value": {"stringValue": "etl"}}]},
              "scopeMetrics": [{"metrics": [{"name": "rows", "sum": {
                "isMonotonic": true, "aggregationTemporality": 2,
                "dataPoints": [{"asInt": "42", "startTimeUnixNano": "%d", "timeUnixNano": "%d"}]}}]}]}]}
            """;

    void applyRules() throws Exception {
        ZonedDateTime first = firstDay.atZone(ZoneOffset.UTC);
        cluster.cli().applyRules(RULES.formatted(first.getMinute(), first.getHour(), UUID));
    }

    /** Reports the runs of a day. The first day is 0. */
    void runDay(int day) throws Exception {
        ping("/job/backup/" + (day == 5 || day == DAYS + 3 ? 2 : 0) + "?expected_every=1d");
        dump(day, "db-1", 0);
        dump(day, "db-2", day == DAYS - 2 || day == DAYS - 1 ? 113 : 0);
        ping("/job/nightly/" + (day == DAYS - 1 ? "cancelled" : "success") + "?expected_every=1d");
        ping("/job/cleanup/0?expected_every=1d&host=agent-" + day % 4);
        ping("/job/vacuum/start?expected_every=1d&max_duration=1h&rid=" + day);
        if (day != DAYS - 1) {
            ping("/job/vacuum/0?expected_every=1d&max_duration=1h&rid=" + day);
        }
        ping("/" + UUID + (day == DAYS - 1 ? "/fail" : ""));
        ping("/fqOOd6-F4MMNuCEnzTU01w/db-backup?expected_every=1d");
        push("/job/settle", "settle_success " + (day == DAYS - 1 ? 0 : 1));
        push("/job/functions", "# TYPE calls_total counter\ncalls_total 3");
        push("/job/report/pod/report-" + (29_000_000 + 1440 * day) + "-x7k2p", "report_rows " + day);
        push("/job/index-a", "documents " + day);
        Response typo = gateway().push("/job/typo", day < DAYS - 1 ? "lines 1\n" : "lines one\n");
        assertThat(typo.status()).isEqualTo(day < DAYS - 1 ? 200 : 400);
        long start = ChronoUnit.NANOS.between(Instant.EPOCH, firstDay.plus(Duration.ofDays(day)));
        check(gateway().post("/v1/metrics", "application/json", EXPORT.formatted(start, start + 1_000_000)));
        runJobsThatEnd(day);
    }

    private void runJobsThatEnd(int day) throws Exception {
        if (day < 10) {
            dump(day, "db-3", day == 9 ? 1 : 0);
            ping("/job/legacy/1?expected_every=1d");
        } else if (day == 10) {
            cluster.cli().runChecked("job", "retire", "dump", "-g", "team=payments", "-g", "instance=db-3");
            cluster.cli().runChecked("job", "retire", "legacy", "--yes");
        }
        if (day < 15) {
            dump(day, "db-4", 0);
            ping("/job/unscheduled");
            push("/job/learned", "files " + day);
            push("/job/archive", "archived_bytes " + day);
            ping("/job/deleted/instance/a/" + (day == 14 ? 1 : 0) + "?expected_every=1d");
        } else if (day == 15) {
            assertThat(gateway().delete("/job/deleted/instance/a").status()).isEqualTo(202);
        }
    }

    private void dump(int day, String host, int exitCode) throws Exception {
        String path = "/job/dump/team/payments/instance/" + host;
        String query = "?rid=" + day + "&expected_every=1d&run_labels=";
        ping(path + "/start" + query);
        check(gateway().send("POST", "/ping" + path + "/" + exitCode + query, "dumped " + host));
    }

    private void ping(String path) throws Exception {
        check(gateway().get("/ping" + path));
    }

    private void push(String group, String body) throws Exception {
        check(gateway().push(group, body + "\n"));
    }

    private static void check(Response response) {
        assertThat(response.status()).as("%s", response).isEqualTo(200);
    }

    Gateway gateway() {
        return cluster.allNodes().get(0).gateway();
    }
}

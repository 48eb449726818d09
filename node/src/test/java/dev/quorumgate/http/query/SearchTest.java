package dev.quorumgate.http.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.Reply;
import dev.quorumgate.http.SharedServer;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a search matches job names, metric names and label values, and a deletion by search removes exactly the
 * matching groups.
 */
class SearchTest extends SharedServer {
    @BeforeEach
    void pushGroups() throws IOException {
        server.put("/metrics/job/backup/instance/web-17", "size_bytes{disk=\"Größe A\"} 1\n");
        server.put("/metrics/job/backup/instance/web-170", "size_bytes 1\n");
        server.put("/metrics/job/etl/instance/web-17", "rows_total{table=\"orders\"} 1\n");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '§', textBlock = """
            BACKUP                          | 2
            size_by                         | 2
            orders                          | 1
            "größe a"                       | 1
            web-17                          | 3
            web-17 rows                     | 1
            backup rows                     | 0
            instance=web-17                 | 2
            instance = web-17, backup       | 1
            job!=etl instance=~web-17.      | 1
            size_bytes{instance="web-17"}   | 1
            """)
    void findsGroupsByWordsAndMatchers(String search, int count) throws IOException {
        assertThat(server.get(searchUrl(search)).text()).contains("\"total\":" + count + ",");
    }

    @ParameterizedTest
    @CsvSource({"run, 0", "gate, 0", "nightly, 1", "last_run_exit_code, 1"})
    void plainWordDoesNotFindTheGaugesOfPings(String search, int count) throws IOException {
        server.get("/ping/job/nightly");

        assertThat(server.get(searchUrl(search)).text()).contains("\"total\":" + count + ",");
        assertThat(server.get("/api/v2/jobs?search=" + search).text().contains("nightly"))
                .isEqualTo(count == 1);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '§', textBlock = """
            wait_seconds_bucket             | 1
            WAIT_seconds_sum                | 1
            wait_seconds_count{job="h"}     | 1
            wait_seconds_                   | 1
            wait_seconds_buc                | 1
            seconds_count                   | 2
            pause_seconds_sum               | 1
            _bucket                         | 1
            pause_seconds_bucket            | 0
            size_bytes_count                | 0
            wait_count                      | 0
            wait_seconds_counts             | 0
            bucket                          | 0
            """)
    void findsHistogramsAndSummariesBySampleNames(String search, int count) throws IOException {
        server.put("/metrics/job/h", "# TYPE Wait_seconds histogram\nWait_seconds_sum 1\nWait_seconds_count 1\n");
        server.put("/metrics/job/s", "# TYPE pause_seconds summary\npause_seconds_sum 1\npause_seconds_count 1\n");

        findsGroupsByWordsAndMatchers(search, count);
    }

    @ParameterizedTest
    @ValueSource(strings = {"job=", "job=\"etl", "job=~(", "job=~a{2}", "a b c d e f g h i j k"})
    void rejectsInvalidSearch(String search) throws IOException {
        Reply reply = server.get(searchUrl(search));

        assertThat(reply.status()).isEqualTo(400);
        assertThat(reply.text()).contains("\"parameter\":\"search\"");
    }

    @Test
    void findsTheLabelsOfTheLatestPush() throws IOException {
        findsGroupsByWordsAndMatchers("orders", 1);

        server.post("/metrics/job/etl/instance/web-17", "rows_total{table=\"payments\"} 1\n");

        findsGroupsByWordsAndMatchers("orders", 0);
        findsGroupsByWordsAndMatchers("payments", 1);
    }

    @Test
    void deleteBySearchWordsRequiresCorrectExpectedCount() throws IOException {
        assertThat(server.delete(searchUrl("size")).status()).isEqualTo(400);
        assertThat(server.delete(searchUrl("size") + "&expected_count=1").status())
                .isEqualTo(409);
        assertThat(server.delete(searchUrl("size") + "&expected_count=2").text())
                .isEqualTo("{\"deleted\":2}");

        assertThat(server.get(searchUrl("")).text()).contains("etl").doesNotContain("backup");
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "", "\"\"", "{}", "job!=x"})
    void deletingEverythingNeedsTheAdminApi(String search) throws IOException {
        Reply reply = server.delete(searchUrl(search) + "&expected_count=3&all=true");

        assertThat(reply.status()).isEqualTo(403);
        assertThat(reply.text()).contains("--web.enable-admin-api");
    }

    private static String searchUrl(String search) {
        return "/api/v2/groups?search=" + URLEncoder.encode(search, StandardCharsets.UTF_8);
    }
}

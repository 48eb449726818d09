package dev.quorumgate.http.push;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.jobs.TestJobs;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.state.rules.Permissions;
import java.io.IOException;
import java.nio.charset.Charset;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: {@code curl -d} works without {@code -G}, and a run's output is never mistaken for parameters. */
class PingFormTest {
    private static final String FORM = "Content-Type: application/x-www-form-urlencoded";

    private JobFixture scene;

    @BeforeEach
    void start() throws IOException {
        scene = new JobFixture(TestServer.builder());
    }

    @AfterEach
    void stop() {
        scene.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                 | exit_code=1                      | exit code 1                | ''
            ?expected_every=1d | 'exit_code=2\\r\\n'              | exit code 2                | ''
            ''                 | status=fail&msg=disk+full        | the job reported a failure | disk full
            ''                 | success=false&msg=disk full      | the job reported a failure | disk full
            ''                 | status=down&msg=full, free=0     | the job reported a failure | full, free=0
            /3                 | msg=disk+full&host=db-1&rid=7    | exit code 3                | disk full
            /3?msg=late        | expected_every=1d                | exit code 3                | late
            /3                 | exit_code=0                      | exit code 3                | exit_code=0
            ?status=down       | status=ok                        | the job reported a failure | status=ok
            /3                 | host=db-1 error=timeout          | exit code 3                | host=db-1 error=timeout
            /3                 | host=db-1&error=timeout          | exit code 3                | host=db-1&error=timeout
            /3                 | msg                              | exit code 3                | msg
            """)
    void failureHasResultAndOutputOfUrlAndForm(String url, String body, String reason, String output)
            throws IOException {
        assertThat(ping("1M", url, body.translateEscapes())).isEqualTo("OK");

        assertThat(scene.jobStates()).containsExactly("a failing, exit_code: " + reason);
        assertThat(TestJobs.evaluator(scene.server.log.latestView(), Permissions.ALL, Instant.now())
                        .findJob("a")
                        .flatMap(Job::failure)
                        .orElseThrow()
                        .output())
                .isEqualTo(output);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''  | status=healthy
            ''  | status=fail in the first attempt
            ''  | status=fail\\nretried, done
            ''  | exit_code=1&rows=5
            /0  | status=fail
            /0  | exit_code=1&expected_every=1d
            /0  | schedule=nightly rows=5
            """)
    void outputOfSuccessfulRunChangesNothing(String url, String body) throws IOException {
        assertThat(ping("1M", url, body.translateEscapes())).isEqualTo("OK");

        assertThat(scene.jobStates()).containsExactly("a new");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /0                   | expected_every=1d
            ''                   | schedule=0 3 * * */2&timezone=Europe%2FBerlin
            ''                   | schedule=CRON_TZ=Asia/Tokyo 0 3 * * *
            ?expected_every=1d   | expected_every=1d&run_labels=
            """)
    void formStatesSchedule(String url, String body) throws IOException {
        assertThat(ping("120H", url, body)).isEqualTo("OK");

        assertThat(scene.jobStates()).containsExactly("a overdue");
    }

    @Test
    void formGetsSameWarningsAsQuery() throws IOException {
        assertThat(ping("1M", "/shard/1/0", "run_labels=shart")).contains("run_labels names no label");
        assertThat(ping("1M", "/0", "grace=soon")).contains("warning: grace: expected a duration");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void formFromFileMayHaveByteOrderMark(Charset encoding) throws IOException {
        scene.backdate("1M").request("POST", "/ping/job/a", "\uFEFFexit_code=4\r\n".getBytes(encoding), FORM);

        assertThat(scene.jobStates()).containsExactly("a failing, exit_code: exit code 4");
    }

    @Test
    void plainTextIsAlwaysOutput() throws IOException {
        scene.backdate("1M").post("/ping/job/a", "exit_code=1", "Content-Type: text/plain");

        assertThat(scene.jobStates()).containsExactly("a new");
    }

    private String ping(String ago, String url, String body) throws IOException {
        return scene.backdate(ago).post("/ping/job/a" + url, body, FORM).text();
    }
}

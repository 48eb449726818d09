package dev.quorumgate.http.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: the operator is warned if restoring a total causes a spike in {@code increase()}, and if deleting a group again
 * evicts its earlier version from the trash, which never happens to totals.
 */
class UndoWarningsTest {
    private static final String SHOP = "--match={job=\"shop\"}";

    @AutoClose
    private JobFixture scene;

    @BeforeEach
    void start() throws IOException {
        scene = new JobFixture(TestServer.builder());
        scene.backdate("0S").applyRules("rules: [{match: '{}', aggregate: true}]");
        push("errors_total{code=\"500\"} 100000\nqueue 1\n");
    }

    @ParameterizedTest
    @CsvSource({"errors_total{code=\"500\"}, true", "errors_total{code=\"404\"}, false", "queue, false"})
    void warnsOnlyIfADeletedTotalIsInUseAgain(String series, boolean jumps) throws IOException {
        String undo = scene.runCli("group", "delete", SHOP)
                .err()
                .split("hours: quorumgate ", 2)[1]
                .strip();
        push(series + " 5\n");

        assertThat(List.of(
                        scene.server.get("/trash").text(),
                        scene.getJson("trash").toString(),
                        scene.runCli("group", "restore", "--dry-run").err(),
                        scene.runCli(undo.split(" ", -1)).err()))
                .allMatch(text -> text.contains("increase()") == jumps);
        assertThat(scene.scrapeSamples("errors_total{code=\"500\""))
                .singleElement()
                .asString()
                .endsWith(jumps ? " 100005" : " 100000");
    }

    @Test
    void listsAndRestoresEachDeletionOfTotals() throws IOException {
        String undoFirst = scene.runCli("group", "delete", SHOP)
                .err()
                .split("hours: quorumgate ", 2)[1]
                .strip();
        for (int count : List.of(20, 3)) {
            push("errors_total{code=\"500\"} " + count + "\n");
            assertThat(scene.runCli("group", "delete", SHOP).err()).doesNotContain("warning");
        }
        assertThat(scene.getJson("trash").get("group_count").asInt()).isEqualTo(3);

        assertThat(scene.runCli(undoFirst.split(" ", -1)).exitCode()).isZero();
        assertThat(scene.scrapeSamples("errors_total"))
                .singleElement()
                .asString()
                .endsWith(" 100000");
        assertThat(scene.runCli("group", "restore", "--all").exitCode()).isZero();
        assertThat(scene.scrapeSamples("errors_total"))
                .singleElement()
                .asString()
                .endsWith(" 100023");
        assertThat(scene.getJson("trash").get("group_count").asInt()).isZero();
    }

    @Test
    void warnsThatSecondDeletionOfPlainGroupEvictsFirstFromTrash() throws IOException {
        scene.backdate("0S").applyRules("rules: [{match: '{}', aggregate: false}]");
        assertThat(scene.runCli("group", "delete", SHOP).err()).doesNotContain("warning");
        push("queue 2\n");

        assertThat(scene.runCli("group", "delete", SHOP, "--dry-run").err()).contains("would displace");
        assertThat(scene.runCli("job", "retire", "shop", "--dry-run").err()).contains("evicts");
        assertThat(scene.runCli("group", "delete", SHOP).err()).contains("has displaced");
    }

    private void push(String body) throws IOException {
        assertThat(scene.server
                        .request("POST", "/metrics/job/shop", body.getBytes(StandardCharsets.UTF_8))
                        .status())
                .isEqualTo(200);
    }
}

package dev.quorumgate.storage.pushgateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.common.ThreadCost;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests reading Pushgateway persistence files. The two fixtures come from real Pushgateways that accepted a counter for
 * {@code /job/j/i/1} and rejected a push to {@code /job/bad}.
 */
class PersistenceFileTest {
    private static final int GROUP_BYTES_MAX = 1 << 16;

    @ParameterizedTest
    @ValueSource(strings = {"1.5.1", "1.11.2"})
    void readsFileWrittenByRealPushgateway(String version) throws IOException {
        List<PushgatewayGroup> groups = read(loadFixture(version));
        groups.sort(Comparator.comparing(PushgatewayGroup::key));

        assertThat(groups)
                .extracting(group -> group.key().toString())
                .containsExactly("{job=\"bad\"}", "{i=\"1\",job=\"j\"}");
        assertThat(groups.get(0).wasPushed()).isFalse();
        assertThat(groups.get(0).failedAtNanos()).isGreaterThan(groups.get(1).pushedAtNanos());
        assertThat(Instant.ofEpochSecond(0, groups.get(1).pushedAtNanos()).toString())
                .startsWith("2026-12-26T18:4");
        assertThat(groups.get(1).failedAtNanos()).isZero();
        assertThat(groups.get(1).families()).singleElement().satisfies(family -> {
            assertThat(family.getName()).isEqualTo("a");
            assertThat(family.getMetric(0).getCounter().getValue()).isEqualTo(3);
        });
    }

    @Test
    void readsFileFromPushgatewayForkWithoutPushTimeGauges() throws IOException {
        PushgatewayGroup[] groups = {GobFiles.group("é", 1_700_000_000, "a", "b"), GobFiles.group("other", 5, "a")};

        assertThat(read(GobFiles.of(groups))).containsExactly(groups);
    }

    @Test
    void acceptsFileWithoutGroups() throws IOException {
        assertThat(read(new byte[0])).isEmpty();
        assertThat(read(GobFiles.of())).isEmpty();
    }

    @Test
    void rejectsFileTruncatedAtAnyByte() throws IOException {
        byte[] intact = loadFixture("1.11.2");
        for (int length = 1; length < intact.length; length++) {
            byte[] truncated = Arrays.copyOf(intact, length);
            assertThatIOException()
                    .isThrownBy(() -> read(truncated))
                    .withMessageContainingAll("'f' is truncated", "at byte");
        }
    }

    @Test
    void errorMessageDescribesCorruption() {
        byte[] intact = GobFiles.of(GobFiles.group("j", 5, "m"));
        byte[] badMessage = intact.clone();
        badMessage[intact.length - 14] = 100; // the length of the gauge

        assertThatIOException()
                .isThrownBy(() -> read(badMessage))
                .withMessageContaining("the metric \"m\" of the group {job=\"j\"} is not a valid protobuf message");
        assertThatIOException()
                .isThrownBy(() -> read(Arrays.copyOf(intact, intact.length + 1)))
                .withMessageContaining("more data follows the last group");
        assertThatIOException()
                .isThrownBy(() -> read("# TYPE m gauge\nm 1\n".repeat(20).getBytes(StandardCharsets.UTF_8)))
                .withMessageContaining("not a Pushgateway persistence file");
        assertThatIOException()
                .isThrownBy(() -> read(GobFiles.deeplyNestedFile(100_000)))
                .withMessageContaining("nested more than");
    }

    @Test
    void rejectsGroupExceedingSizeLimit() {
        assertThatThrownBy(() -> read(GobFiles.of(GobFiles.group("j", 5, "m".repeat(GROUP_BYTES_MAX)))))
                .isInstanceOf(PersistenceFile.GroupTooLargeException.class)
                .hasMessage("the group {job=\"j\"} in 'f' has more than 64 KiB");
    }

    @Test
    void rejectsGroupExceedingMemoryBeforeDecodingIt() throws Exception {
        byte[] dense = fileWithEmptyMetrics(30_000);

        ThreadCost cost = ThreadCost.of(() -> assertThatIOException()
                .isThrownBy(() -> read(dense))
                .withMessageContaining("the group {job=\"j\"} in 'f' needs more than 1 MiB of memory"));

        assertThat(cost.allocatedBytes()).isLessThan(5L * dense.length);
        assertThat(read(fileWithEmptyMetrics(5_000))).hasSize(1);
    }

    private static byte[] fileWithEmptyMetrics(int count) {
        MetricFamily family = MetricFamily.newBuilder()
                .setName("m")
                .addAllMetric(Collections.nCopies(count, Metric.getDefaultInstance()))
                .build();
        return GobFiles.of(GobFiles.group("j", 5).withFamilies(List.of(family)));
    }

    private static byte[] loadFixture(String version) throws IOException {
        try (InputStream in =
                PersistenceFileTest.class.getResourceAsStream("PersistenceFileFuzzTestInputs/read/" + version)) {
            return Objects.requireNonNull(in).readAllBytes();
        }
    }

    static List<PushgatewayGroup> read(byte[] bytes) throws IOException {
        List<PushgatewayGroup> groups = new ArrayList<>();
        try (PersistenceFile file =
                new PersistenceFile("'f'", new ByteArrayInputStream(bytes), bytes.length, GROUP_BYTES_MAX, 1 << 20)) {
            for (Optional<PushgatewayGroup> next = file.next(); next.isPresent(); next = file.next()) {
                groups.add(next.get());
            }
        }
        return groups;
    }
}

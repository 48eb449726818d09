package dev.quorumgate.cluster.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.format.ParserMemory;
import dev.quorumgate.state.command.TableQuota;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks, for each row of the sizing table in {@code docs/performance.md}, that all budgets and the recommended number
 * of groups fit in the heap together.
 */
class HeapBudgetsTest {
    /**
     * The heap size of a group with 12 series, derived from the group counts at which the documented sizing table shows
     * rejected pushes.
     */
    private static final long GROUP_BYTES = 1100;

    static List<String> rowsOfTheSizingTable() throws IOException {
        try (Stream<String> lines = Files.lines(Path.of("../docs/performance.md"))) {
            return lines.dropWhile(line -> !line.startsWith("| Memory limit "))
                    .skip(2)
                    .takeWhile(line -> line.startsWith("|"))
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("rowsOfTheSizingTable")
    void allSharesFitBesideThePlannedGroups(String row) {
        List<String> cells = Stream.of(row.split("\\|", -1)).map(String::strip).toList();
        HeapBudgets plan = new HeapBudgets(bytes(cells.get(2)));
        long groups = Long.parseLong(cells.get(3).replace(",", ""));

        long shares = Stream.of(HeapBudgets.Part.values())
                .filter(part -> !part.borrows())
                .mapToLong(plan::bytesOf)
                .sum();

        assertThat(HeapBudgets.BASE_BYTES + shares + groups * GROUP_BYTES).isLessThanOrEqualTo(plan.heapBytes());
        assertThat(plan.parsedAloneBytes() / (ParserMemory.WORST_BYTES_PER_BYTE + 1))
                .isGreaterThanOrEqualTo(bytes(cells.get(5)));
        assertThat(plan.bodyBytesMax()).isGreaterThanOrEqualTo(bytes(cells.get(6)));
    }

    @Test
    void tablesShrinkInATightHeapButDoNotVanish() {
        HeapBudgets plan = new HeapBudgets(64 << 20);

        assertThat(plan.tables(16 << 20, false)).isEqualTo(new TableQuota(4 << 20, 5 << 20, 16_384));
        assertThat(plan.tables(16 << 20, true)).isEqualTo(new TableQuota(1 << 20, 5 << 18, 4096));
    }

    @Test
    void anOperatorMayGiveSendersAQuarterOfTheHeap() {
        assertThat(new HeapBudgets(512 << 20).tables(100 << 20, false).senderBytes())
                .isEqualTo(128 << 20);
    }

    private static long bytes(String size) {
        return (long) (Double.parseDouble(size.split(" ", 2)[0]) * (size.endsWith("GiB") ? 1 << 30 : 1 << 20));
    }
}

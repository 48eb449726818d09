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
 * Checks, for each row of the sizing table in {@code docs/reference/sizing.md}, that all budgets and the recommended
 * number of groups fit in the heap together.
 */
class HeapBudgetsTest {
    /**
     * The heap size of a group with 12 series, derived from the group counts at which the documented sizing table shows
     * rejected pushes.
     */
    private static final long GROUP_BYTES = 1100;

    static List<String> sizingTableRows() throws IOException {
        try (Stream<String> lines = Files.lines(Path.of("../docs/reference/sizing.md"))) {
            return lines.dropWhile(line -> !line.startsWith("| Memory limit "))
                    .skip(2)
                    .takeWhile(line -> line.startsWith("|"))
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("sizingTableRows")
    void budgetsAndDocumentedGroupCountFitInHeap(String row) {
        List<String> cells = Stream.of(row.split("\\|", -1)).map(String::strip).toList();
        HeapBudgets budgets = new HeapBudgets(parseBytes(cells.get(2)));
        long groups = Long.parseLong(cells.get(3).replace(",", ""));

        long budgetedBytes = Stream.of(HeapBudgets.Component.values())
                .filter(part -> !part.isReclaimable())
                .mapToLong(budgets::budgetOf)
                .sum();

        assertThat(HeapBudgets.BASE_BYTES + budgetedBytes + groups * GROUP_BYTES)
                .isLessThanOrEqualTo(budgets.heapBytes());
        assertThat(budgets.exclusiveParseBytesMax() / (ParserMemory.WORST_BYTES_PER_BYTE + 1))
                .isGreaterThanOrEqualTo(parseBytes(cells.get(5)));
        assertThat(budgets.bodyBytesMax()).isGreaterThanOrEqualTo(parseBytes(cells.get(6)));
    }

    @Test
    void tableQuotasShrinkToQuarterUnderMemoryPressure() {
        HeapBudgets budgets = new HeapBudgets(64 << 20);

        assertThat(budgets.tableQuota(16 << 20, 3 << 20, false))
                .isEqualTo(new TableQuota(4 << 20, 5 << 20, 16_384, 11 << 20));
        assertThat(budgets.tableQuota(16 << 20, 0, true)).isEqualTo(new TableQuota(1 << 20, 5 << 18, 4096));
    }

    @Test
    void senderQuotaCanBeRaisedToQuarterOfHeap() {
        assertThat(new HeapBudgets(512 << 20).tableQuota(100 << 20, 0, false).senderBytes())
                .isEqualTo(128 << 20);
    }

    private static long parseBytes(String size) {
        return (long) (Double.parseDouble(size.split(" ", 2)[0]) * (size.endsWith("GiB") ? 1 << 30 : 1 << 20));
    }
}

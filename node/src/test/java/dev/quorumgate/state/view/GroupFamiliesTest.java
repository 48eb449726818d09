package dev.quorumgate.state.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the packed array and tree representations of a group's families behave identically. Applies random changes
 * near the array's size limits, and compares the result with a map.
 */
class GroupFamiliesTest {
    static IntStream seeds() {
        return IntStream.range(0, 40);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void behavesLikeATreeMap(int seed) {
        Random random = new Random(seed);
        int nameCount = 1 + random.nextInt(2 * PackedFamilies.FAMILIES_MAX);
        int bytesMax = 1 + random.nextInt(4 * PackedFamilies.METRIC_BYTES_MAX / nameCount);
        TreeMap<String, GroupFamily> expected = new TreeMap<>();
        GroupFamilies families = GroupFamilies.empty();

        for (int step = 0; step < 30; step++) {
            TreeMap<String, GroupFamily> written = new TreeMap<>();
            for (int i = random.nextInt(nameCount + 1); i > 0; i--) {
                String name = "m" + random.nextInt(nameCount);
                written.put(name, family(name, random.nextInt(bytesMax), random.nextLong(), random.nextLong()));
            }
            boolean replacesAll = random.nextInt(4) == 0;
            List<String> removed = expected.keySet().stream()
                    .filter(name -> !written.containsKey(name) && (replacesAll || random.nextInt(8) == 0))
                    .toList();
            GroupFamilies before = families;
            TreeMap<String, GroupFamily> updated = new TreeMap<>(expected);

            families = before.with(List.copyOf(written.values()), removed);

            removed.forEach(expected::remove);
            expected.putAll(written);
            assertContainsExactly(families, expected);
            families.visitDifferences(
                    before,
                    (name, old, current) -> assertThat(
                                    current == null ? updated.remove(name) : updated.put(name, current))
                            .isEqualTo(old));
            assertThat(updated).isEqualTo(expected);
            for (String name : written.keySet()) {
                if (before.get(name) != null) {
                    assertThat(families.fingerprint(name)).isNotEqualTo(before.fingerprint(name));
                }
            }
        }
    }

    @Test
    void revertsFromTreeToPackedArrayWhenGroupShrinks() {
        GroupFamilies large = GroupFamilies.of(List.of(family("m", PackedFamilies.METRIC_BYTES_MAX, 1, 1)));

        assertThat(large).isInstanceOf(FamilyTree.class);
        assertThat(large.with(List.of(family("m", 1, 1, 2)), List.of())).isInstanceOf(PackedFamilies.class);
    }

    /**
     * Covers two pushes with equal timestamps, which occur because imports supply their timestamps, and cluster time
     * does not advance while a new leader's clock is behind.
     */
    @Test
    void fingerprintChangesWhenValuesShiftFamiliesAtSameTimestamp() {
        GroupFamilies before = GroupFamilies.of(List.of(family("a", 1, 1, 1), family("b", 2, 1, 1)));

        GroupFamilies after = before.with(List.of(family("b", 1, 1, 1), family("c", 2, 1, 1)), List.of("a"));

        assertThat(after.fingerprint("b")).isNotEqualTo(before.fingerprint("b"));
    }

    @Test
    void diffReportsOnlyChangedFamily() {
        for (int size : new int[] {3, 3 * PackedFamilies.FAMILIES_MAX}) {
            GroupFamilies before = GroupFamilies.of(IntStream.range(100, 100 + size)
                    .mapToObj(i -> family("m" + i, 1, 1, 1))
                    .toList());
            List<String> differing = new ArrayList<>();

            before.with(List.of(family("m101", 1, 1, 2)), List.of())
                    .visitDifferences(before, (name, old, current) -> differing.add(name));

            assertThat(differing).containsExactly("m101");
        }
    }

    private static void assertContainsExactly(GroupFamilies families, Map<String, GroupFamily> expected) {
        assertThat(families.toList()).isEqualTo(List.copyOf(expected.values()));
        assertThat(families.names()).isEqualTo(List.copyOf(expected.keySet()));
        assertThat(families.size()).isEqualTo(expected.size());
        assertThat(families.seriesCount())
                .isEqualTo(expected.values().stream()
                        .mapToLong(GroupFamily::metricCount)
                        .sum());
        assertThat(families.metricBytes())
                .isEqualTo(expected.values().stream()
                        .mapToLong(family -> family.metrics().length)
                        .sum());
        assertThat(families.get("absent")).isNull();
        expected.forEach((name, family) -> {
            assertThat(families.get(name)).isEqualTo(family);
            assertThat(families.metrics(name)).isEqualTo(family.family());
        });
    }

    /**
     * Returns a family whose encoded metrics often share a prefix with, or are equal to, those of other generated
     * families.
     */
    private static GroupFamily family(String name, int bytes, long heldSince, long pushedAtNanos) {
        MetricFamily.Builder metrics = new MetricFamily.Builder().add(List.of(new Label("a", "first")), new byte[0]);
        if (bytes % 3 > 0) {
            metrics.add(List.of(new Label("a", "x".repeat(bytes))), new byte[0]);
        }
        return new GroupFamily(
                metrics.build(FamilyMetadata.of(name, MetricType.GAUGE)), heldSince, pushedAtNanos, heldSince % 3);
    }
}

package dev.quorumgate.cluster.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Collections2;
import com.google.common.collect.Sets;
import dev.quorumgate.cluster.model.QuorumSafety;
import dev.quorumgate.storage.directory.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: the failure tolerance is exact, whichever links are broken.
 *
 * <p>Method: compares it with a model that tries every set of failures, and every order of the survivors' logs.
 */
class ConnectivityTest {
    /** The leader is 1. "23" means that 2 cannot reach 3. */
    @ParameterizedTest
    @CsvSource({
        "3, '',                1",
        "3, 23 32,             0",
        "3, 23,                0",
        "3, 21,                1",
        "3, 12 13 23,         -1",
        "5, '',                2",
        "5, 23 32,             1",
        "5, 23 32 45 54,       1",
        "5, 23 32 24 42 25 52, 1",
        "5, 23 32 24 42 34 43, 0",
    })
    void computesToleranceOfExamples(int size, String links, int expected) {
        List<BrokenLink> broken = Stream.of(links.split(" "))
                .filter(link -> !link.isEmpty())
                .map(link -> new BrokenLink(NodeId.of("n" + link.charAt(0)), NodeId.of("n" + link.charAt(1)), false))
                .toList();

        assertThat(new Connectivity(Optional.of(NodeId.of("n1")), broken)
                        .tolerance(voters(size), QuorumSafety.quorumSizeOf(size)))
                .isEqualTo(expected);
    }

    @Test
    void matchesModelForAllLinksOfThreeVoters() {
        for (Set<BrokenLink> broken : Sets.powerSet(Set.copyOf(allLinks(3)))) {
            for (Set<NodeId> healthy : Sets.powerSet(voters(3))) {
                assertMatchesModel(List.copyOf(broken), healthy, 3);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void matchesModelForRandomLinks(int size) {
        SplittableRandom random = new SplittableRandom(size);
        for (int round = 0; round < 1000; round++) {
            double brokenShare = random.nextDouble(0.5);
            assertMatchesModel(
                    allLinks(size).stream()
                            .filter(link -> random.nextDouble() < brokenShare)
                            .toList(),
                    IntStream.rangeClosed(1, size)
                            .filter(i -> random.nextInt(10) > 0)
                            .mapToObj(i -> NodeId.of("n" + i))
                            .collect(Collectors.toSet()),
                    size);
        }
    }

    private static void assertMatchesModel(List<BrokenLink> broken, Set<NodeId> healthy, int size) {
        int quorumSize = QuorumSafety.quorumSizeOf(size);
        for (Optional<NodeId> leader : List.of(Optional.of(NodeId.of("n1")), Optional.<NodeId>empty())) {
            Connectivity links = new Connectivity(leader, broken);
            int fewestFatalFailures = Sets.powerSet(healthy).stream()
                    .filter(survivors -> !alwaysHasLeader(links, survivors, quorumSize))
                    .mapToInt(survivors -> healthy.size() - survivors.size())
                    .min()
                    .orElseThrow();

            assertThat(links.tolerance(healthy, quorumSize))
                    .as("%s with %s", healthy, links)
                    .isEqualTo(Math.min(fewestFatalFailures - 1, healthy.size() - quorumSize));
        }
    }

    /** A leader needs no votes. A candidate gets those of the voters that it reaches, unless their logs are longer. */
    private static boolean alwaysHasLeader(Connectivity links, Set<NodeId> survivors, int quorumSize) {
        return links.leader()
                        .filter(leader -> survivors.contains(leader)
                                && countReached(links, leader, List.copyOf(survivors)) >= quorumSize)
                        .isPresent()
                || Collections2.permutations(survivors).stream()
                        .allMatch(shortestLogFirst -> IntStream.range(0, survivors.size())
                                .anyMatch(i ->
                                        countReached(links, shortestLogFirst.get(i), shortestLogFirst.subList(0, i + 1))
                                                >= quorumSize));
    }

    private static long countReached(Connectivity links, NodeId from, List<NodeId> targets) {
        return targets.stream()
                .filter(to -> !links.brokenLinks().contains(new BrokenLink(from, to, false)))
                .count();
    }

    private static List<BrokenLink> allLinks(int size) {
        List<BrokenLink> links = new ArrayList<>();
        for (int from = 1; from <= size; from++) {
            for (int to = 1; to <= size; to++) {
                if (from != to) {
                    links.add(new BrokenLink(NodeId.of("n" + from), NodeId.of("n" + to), false));
                }
            }
        }
        return links;
    }

    private static Set<NodeId> voters(int size) {
        return IntStream.rangeClosed(1, size).mapToObj(i -> NodeId.of("n" + i)).collect(Collectors.toSet());
    }
}

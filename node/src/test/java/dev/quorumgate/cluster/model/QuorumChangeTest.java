package dev.quorumgate.cluster.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorumgate.cluster.quorum.Connectivity;
import dev.quorumgate.storage.directory.NodeId;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that membership changes that endanger the quorum are detected. The test cases list voters by name, with
 * unreachable voters in parentheses.
 */
class QuorumChangeTest {
    @ParameterizedTest(name = "{0}")
    @MethodSource("membershipChanges")
    void computesFaultToleranceBeforeAndAfterChange(
            String name,
            String before,
            String after,
            int toleranceBefore,
            int toleranceAfter,
            QuorumChange.Risk expected) {
        QuorumChange change = parseChange(before, after);

        assertThat(change.before().tolerance()).isEqualTo(toleranceBefore);
        assertThat(change.after().tolerance()).isEqualTo(toleranceAfter);
        assertThat(change.evaluateRisk()).isEqualTo(expected);
    }

    static Stream<Arguments> membershipChanges() {
        return Stream.of(
                arguments("one of three", "1 2 3", "1 2", 1, 0, QuorumChange.Risk.ENDANGERS),
                arguments("the dead one of three", "1 2 (3)", "1 2", 0, 0, QuorumChange.Risk.SAFE),
                arguments("a living one while one is dead", "1 2 (3)", "1 (3)", 0, -1, QuorumChange.Risk.LOSES),
                arguments("one of five", "1 2 3 4 5", "1 2 3 4", 2, 1, QuorumChange.Risk.SAFE),
                arguments("one of four", "1 2 3 4", "1 2 3", 1, 1, QuorumChange.Risk.SAFE),
                arguments("one of two", "1 2", "1", 0, 0, QuorumChange.Risk.SAFE),
                arguments("the last one", "1", "", 0, -1, QuorumChange.Risk.LOSES),
                arguments("a second one", "1", "1 2", 0, 0, QuorumChange.Risk.SAFE),
                arguments("a third one", "1 2", "1 2 3", 0, 1, QuorumChange.Risk.SAFE),
                arguments("a fourth one", "1 2 3", "1 2 3 4", 1, 1, QuorumChange.Risk.SAFE),
                arguments("a fourth one while one is dead", "1 2 (3)", "1 2 (3) 4", 0, 0, QuorumChange.Risk.SAFE),
                arguments("a new one for a dead one", "1 2 (3)", "1 2 4", 0, 1, QuorumChange.Risk.SAFE),
                arguments("a new one for a living one", "1 2 3", "1 2 4", 1, 1, QuorumChange.Risk.SAFE),
                arguments("a silent one as a second", "1", "1 (2)", 0, -1, QuorumChange.Risk.LOSES));
    }

    @Test
    void removalOfLastVoterCannotBeForced() {
        assertThat(parseChange("1", "").canBeForced()).isFalse();
        assertThat(parseChange("1 2 (3)", "1 (3)").canBeForced()).isTrue();
    }

    @Test
    void warnsAboutEvenVoterCount() {
        assertThat(parseChange("1", "1 2").voterCountHint())
                .contains("from now on losing either voter stops the cluster; add a third voter");
        assertThat(parseChange("1 2 3", "1 2 3 4").voterCountHint())
                .contains("4 voters tolerate no more failures than 3; increase the number of voters to 5");
        assertThat(parseChange("1 2", "1 2 3").voterCountHint()).isEmpty();
    }

    private static QuorumChange parseChange(String before, String after) {
        return QuorumChange.of(
                parseConfiguration(before),
                parseConfiguration(after),
                voter -> !before.contains("(" + voter + ")") && !after.contains("(" + voter + ")"),
                new Connectivity(Optional.empty(), List.of()));
    }

    private static ClusterConfiguration parseConfiguration(String voters) {
        return new ClusterConfiguration(
                1,
                Arrays.stream(voters.replaceAll("[()]", "").split(" "))
                        .filter(name -> !name.isEmpty())
                        .map(name -> new Member(NodeId.of(name), name + ":1", name + ":2"))
                        .toList(),
                List.of());
    }
}

package dev.quorumgate.cluster.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorumgate.cluster.model.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that pushes are rejected when full disks leave no quorum with free space, for combinations of healthy, full
 * and unreachable voters.
 */
class DiskSpacePolicyTest {
    static Stream<Arguments> counts() {
        return Stream.of(
                arguments(1, 0, 0, false),
                arguments(0, 1, 0, true),
                arguments(2, 0, 0, false),
                arguments(1, 1, 0, true),
                arguments(1, 0, 1, false),
                arguments(3, 0, 0, false),
                arguments(2, 1, 0, false),
                arguments(1, 2, 0, true),
                arguments(1, 1, 1, true),
                arguments(2, 0, 1, false),
                arguments(1, 0, 2, false),
                arguments(3, 2, 0, false),
                arguments(3, 1, 1, false),
                arguments(2, 1, 2, true),
                arguments(2, 3, 0, true));
    }

    @ParameterizedTest(name = "{0} with room, {1} full, {2} silent: {3}")
    @MethodSource("counts")
    void refusesPushesWithoutAMajorityThatHasSpace(int withRoom, int full, int silent, boolean isRefused) {
        List<DiskSpacePolicy.Voter> voters = new ArrayList<>();
        for (int i = 0; i < withRoom + full + silent; i++) {
            voters.add(new DiskSpacePolicy.Voter(
                    "n" + i, i >= withRoom && i < withRoom + full, false, i >= withRoom + full, Optional.empty()));
        }

        assertThat(DiskSpacePolicy.refusal(voters).isPresent()).isEqualTo(isRefused);
    }

    @Test
    void namesFullDisksAndSilentMembers() {
        NodeReport.Disk disk = new NodeReport.Disk(12L << 20, 1L << 40, 64L << 20);

        Optional<String> refusal = DiskSpacePolicy.refusal(List.of(
                new DiskSpacePolicy.Voter("n2", true, false, false, Optional.of(disk)),
                new DiskSpacePolicy.Voter("n1", false, false, false, Optional.of(disk)),
                new DiskSpacePolicy.Voter("n3", false, false, true, Optional.empty())));

        assertThat(refusal)
                .contains(
                        "the disk of n2 (12 MiB free, 64 MiB must stay free) is nearly full, and there is no response from"
                                + " n3; free some space there. Scrapes and deletions still work");
    }

    @Test
    void refusesPushesWhenASingleVoterIsOutOfMemory() {
        List<DiskSpacePolicy.Voter> voters = List.of(
                new DiskSpacePolicy.Voter("n1", false, false, false, Optional.empty()),
                new DiskSpacePolicy.Voter("n2", false, true, false, Optional.empty()),
                new DiskSpacePolicy.Voter("n3", false, false, false, Optional.empty()));

        assertThat(DiskSpacePolicy.refusal(voters))
                .contains(
                        "the memory of n2 is nearly full; delete groups or series, or give all members more memory (the container memory limit, or -Xmx in QUORUMGATE_JAVA_OPTS). Scrapes and"
                                + " deletions still work");
    }
}

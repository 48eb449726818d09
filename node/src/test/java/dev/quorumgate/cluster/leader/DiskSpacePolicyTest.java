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
    static Stream<Arguments> voterCounts() {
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
    @MethodSource("voterCounts")
    void rejectsPushesIfFullDisksLeaveNoQuorum(int withSpace, int full, int unreachable, boolean isRejected) {
        List<DiskSpacePolicy.Voter> voters = new ArrayList<>();
        for (int i = 0; i < withSpace + full + unreachable; i++) {
            voters.add(new DiskSpacePolicy.Voter(
                    "n" + i, i >= withSpace && i < withSpace + full, false, i >= withSpace + full, Optional.empty()));
        }

        assertThat(DiskSpacePolicy.findRejectionReason(voters).isPresent()).isEqualTo(isRejected);
    }

    @Test
    void rejectionListsFullDisksAndUnreachableMembers() {
        NodeReport.Disk disk = new NodeReport.Disk(12L << 20, 1L << 40, 64L << 20);

        Optional<String> refusal = DiskSpacePolicy.findRejectionReason(List.of(
                new DiskSpacePolicy.Voter("n2", true, false, false, Optional.of(disk)),
                new DiskSpacePolicy.Voter("n1", false, false, false, Optional.of(disk)),
                new DiskSpacePolicy.Voter("n3", false, false, true, Optional.empty())));

        assertThat(refusal)
                .contains(
                        "the disk of n2 (12 MiB free, 64 MiB must stay free) is nearly full, and there is no response from"
                                + " n3; free some space there. Scrapes and deletions still work");
    }

    @Test
    void rejectsPushesIfAnyVoterIsOutOfMemory() {
        List<DiskSpacePolicy.Voter> voters = List.of(
                new DiskSpacePolicy.Voter("n1", false, false, false, Optional.empty()),
                new DiskSpacePolicy.Voter("n2", false, true, false, Optional.empty()),
                new DiskSpacePolicy.Voter("n3", false, false, false, Optional.empty()));

        assertThat(DiskSpacePolicy.findRejectionReason(voters))
                .contains(
                        "the memory of n2 is nearly full; delete groups or series, or give all members more memory (the container memory limit, or -Xmx in QUORUMGATE_JAVA_OPTS). Scrapes and"
                                + " deletions still work");
    }
}

package dev.quorumgate.admin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SubcommandFinderTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --endpoints a:1 status                   | status --endpoints a:1
            --endpoints=a.b:1 -o json -v member list | member list --endpoints=a.b:1 -o json -v
            member --timeout 9s remove n1            | member remove --timeout 9s n1
            --endpoints backup status                | status --endpoints backup
            --endpoints a:1 drain list               | drain --endpoints a:1 list
            --dry-run group --match x delete --yes   | group delete --dry-run --match x --yes
            --endpoints a:1 stauts                   | stauts --endpoints a:1
            --endpoints a:1 help member              | help --endpoints a:1 member
            """)
    void movesSubcommandNamesBeforeFlags(String arguments, String expected) {
        assertThat(SubcommandFinder.moveCommandToFront(List.of(arguments.split(" "))))
                .containsExactly(expected.split(" "));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--storage.path backup",
                "--check --cluster.node-id leader",
                "serve --storage.path backup",
                "--web-listen-address :9091",
                "push --job list file",
                "member --help",
                "--endpoints"
            })
    void keepsArgumentOrderIfNoSubcommandFollowsFlags(String arguments) {
        assertThat(SubcommandFinder.moveCommandToFront(List.of(arguments.split(" "))))
                .containsExactly(arguments.split(" "));
    }
}

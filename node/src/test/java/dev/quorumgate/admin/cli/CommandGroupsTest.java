package dev.quorumgate.admin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class CommandGroupsTest {
    private static final Pattern GROUP = Pattern.compile("(?m)^\\w.* Commands:\n((?:  .*\n)+)");

    @Test
    void everyCommandIsInExactlyOneHelpSection() {
        List<String> groups = GROUP.matcher(Cli.usage())
                .results()
                .map(group -> group.group(1))
                .toList();

        assertThat(groups).hasSizeGreaterThan(1);
        assertThat(groups.stream()
                        .flatMap(String::lines)
                        .map(line -> line.strip().split(" ", 2)[0]))
                .containsExactlyInAnyOrderElementsOf(
                        Cli.buildCommandTree().getSubcommands().keySet());
    }

    @Test
    void helpStartsWithProductDescription() {
        assertThat(Cli.usage()).startsWith("Quorumgate is a highly available, drop-in Prometheus Pushgateway");
    }

    @Test
    void helpLinesFitIn120Columns() {
        assertThat(Cli.usage().lines()).allMatch(line -> line.length() <= 120);
    }
}

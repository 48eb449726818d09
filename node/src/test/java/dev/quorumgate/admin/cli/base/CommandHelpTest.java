package dev.quorumgate.admin.cli.base;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.admin.cli.Cli;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommandHelpTest {
    @Test
    void describesCommandFlagsAndOnlyListsSharedFlags() {
        StringWriter out = new StringWriter();

        Cli.run(List.of("member", "add", "--help"), new PrintWriter(out), new PrintWriter(out));

        assertThat(out.toString())
                .containsSubsequence(
                        "[--promote]", "Flags:", "--promote", "'quorumgate help flags'", "--endpoints  --timeout")
                .doesNotContain("[--endpoints", "Admin addresses");
        assertThat(Cli.sharedFlags()).contains("Admin addresses", "--tls-key-file=FILE", "--output=FORMAT");
    }
}

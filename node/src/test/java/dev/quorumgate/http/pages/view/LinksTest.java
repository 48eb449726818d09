package dev.quorumgate.http.pages.view;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LinksTest {
    @Test
    void linksToJobPageUnlessNameIsTooLong() {
        assertThat(Links.jobUrl("etl")).isEqualTo("job?name=etl");
        assertThat(Links.jobUrl("x".repeat(2001))).isNull();
    }
}

package dev.quorumgate.http.pages.view;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LinksTest {
    @Test
    void aJobLeadsToItsPageOrHasNoLink() {
        assertThat(Links.job("etl")).isEqualTo("job?name=etl");
        assertThat(Links.job("x".repeat(2001))).isNull();
    }
}

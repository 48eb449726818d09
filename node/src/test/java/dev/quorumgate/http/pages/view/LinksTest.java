package dev.quorumgate.http.pages.view;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LinksTest {
    @Test
    void aLabelLeadsToItsExactValueOrHasNoLink() {
        assertThat(Links.job("etl")).isEqualTo("groups?q=job%3Detl");
        assertThat(Links.job("x".repeat(GroupsPage.VALUE_LENGTH_MAX + 1))).isNull();
    }
}

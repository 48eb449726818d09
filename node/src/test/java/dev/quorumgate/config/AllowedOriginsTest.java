package dev.quorumgate.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that {@code --web.cors.origin} matches whole origins, and that only literal origins count as explicitly
 * listed.
 */
class AllowedOriginsTest {
    @ParameterizedTest(name = "{0} and {1}")
    @CsvSource(delimiter = ';', textBlock = """
            https://shop.example                  ; https://shop.example      ; true  ; true
            https://shop.example                  ; https://shop-example      ; true  ; false
            https://shop.example                  ; https://shop.example.org  ; false ; false
            https://shop.example                  ; https://shop.example:8443 ; false ; false
            shop.example                          ; https://shop.example      ; false ; false
            https://a\\.example|https://b\\.example ; https://b.example       ; true  ; true
            https://a\\.example|https://b\\.example ; https://a.example.org   ; false ; false
            ^(?:https://a|https://b)$             ; https://a                 ; true  ; true
            ^https://a$|.*                        ; https://a                 ; true  ; true
            http://\\[::1\\]:3000                 ; http://[::1]:3000         ; true  ; true
            https://(a|b)|https://c|https://(d|e) ; https://c                 ; true  ; true
            (https://a|https://b|https://c)x|.*   ; https://b                 ; true  ; false
            https://\\w                           ; https://w                 ; true  ; false
            https://.*\\.example                  ; https://a.example         ; true  ; false
            .*                                    ; https://a.example         ; true  ; false
            .*                                    ; null                      ; true  ; false
            null                                  ; null                      ; true  ; false
            https://.*                            ; null                      ; false ; false
            """)
    void distinguishesPatternMatchesFromLiteralOrigins(
            String pattern, String origin, boolean isAllowed, boolean isListed) {
        AllowedOrigins origins = AllowedOrigins.parse(pattern);

        assertThat(origins.allows(origin)).as("allowed").isEqualTo(isAllowed);
        assertThat(origins.isExplicitlyAllowed(origin)).as("named").isEqualTo(isListed);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', textBlock = """
            https://*.example.org               ; 1
            https://shop.example/               ; 1
            https://a.example,https://b.example ; 1
            shop.example                        ; 1
            https://a.example|https://b.example ; 0
            http://localhost:\\d{1,5}           ; 0
            .*                                  ; 0
            null                                ; 0
            """)
    void warnsAboutPatternUnlikelyToMatchIntendedOrigins(String pattern, int warnings) throws InvalidConfigException {
        assertThat(NodeConfigReader.read(List.of("--web.cors.origin=" + pattern), Map.of())
                        .warnings())
                .hasSize(warnings)
                .allMatch(warning -> warning.startsWith("--web.cors.origin is a regular expression"));
    }

    @Test
    void corsIsDisabledByDefault() throws InvalidConfigException {
        assertThat(NodeConfigReader.read(List.of(), Map.of()).web().corsOrigins())
                .isEmpty();
    }
}

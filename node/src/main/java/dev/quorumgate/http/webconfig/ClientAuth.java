package dev.quorumgate.http.webconfig;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** How the server treats client certificates, with the names of Go. */
public enum ClientAuth {
    NONE("NoClientCert"),
    REQUEST("RequestClientCert"),
    REQUIRE_ANY("RequireAnyClientCert"),
    VERIFY_IF_GIVEN("VerifyClientCertIfGiven"),
    REQUIRE_AND_VERIFY("RequireAndVerifyClientCert");

    static final List<String> WORDS = Stream.of(values()).map(each -> each.word).toList();

    private final String word;

    ClientAuth(String word) {
        this.word = word;
    }

    static Optional<ClientAuth> of(String word) {
        return Stream.of(values()).filter(each -> each.word.equals(word)).findFirst();
    }

    /** Whether the server asks for a certificate. */
    public boolean asks() {
        return this != NONE;
    }

    /** Whether the client must have a certificate. */
    public boolean requires() {
        return this == REQUIRE_ANY || this == REQUIRE_AND_VERIFY;
    }

    /** Whether a certificate must be signed by a known authority. */
    public boolean verifies() {
        return this == VERIFY_IF_GIVEN || this == REQUIRE_AND_VERIFY;
    }
}

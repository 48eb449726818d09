package dev.quorumgate.http.webconfig;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The server's client certificate policy. The configuration file uses Go's names for the policies. */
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

    public boolean asks() {
        return this != NONE;
    }

    public boolean requires() {
        return this == REQUIRE_ANY || this == REQUIRE_AND_VERIFY;
    }

    /** Returns whether a client certificate must be signed by a trusted CA. */
    public boolean verifies() {
        return this == VERIFY_IF_GIVEN || this == REQUIRE_AND_VERIFY;
    }
}

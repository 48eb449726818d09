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

    static final List<String> CONFIG_NAMES =
            Stream.of(values()).map(each -> each.configName).toList();

    private final String configName;

    ClientAuth(String configName) {
        this.configName = configName;
    }

    static Optional<ClientAuth> of(String configName) {
        return Stream.of(values())
                .filter(each -> each.configName.equals(configName))
                .findFirst();
    }

    public boolean requestsCertificate() {
        return this != NONE;
    }

    public boolean requiresCertificate() {
        return this == REQUIRE_ANY || this == REQUIRE_AND_VERIFY;
    }

    /** Returns whether a client certificate must be signed by a trusted CA. */
    public boolean verifiesCertificate() {
        return this == VERIFY_IF_GIVEN || this == REQUIRE_AND_VERIFY;
    }
}

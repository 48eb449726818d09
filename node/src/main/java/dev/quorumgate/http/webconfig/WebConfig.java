package dev.quorumgate.http.webconfig;

import dev.quorumgate.config.AddressRange;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The parsed content of {@code --web.config.file}.
 *
 * @param http2 true if HTTP/2 is offered; applies only with TLS
 * @param headers the headers added to every response
 * @param passwords each user's password hashes with the current one first, or empty if basic auth is disabled
 * @param authProxies the addresses from which {@code X-Forwarded-User} names the user
 * @param warnings warnings about the file, each with its line and column
 * @param isLocked true if every request must be rejected, because the file has changed and may now restrict clients in
 *     a way that is not in effect
 */
public record WebConfig(
        Optional<Tls> tls,
        boolean http2,
        SortedMap<String, String> headers,
        Optional<RateLimit> rateLimit,
        Map<String, List<Secret>> passwords,
        List<AddressRange> authProxies,
        List<String> warnings,
        boolean isLocked) {
    /** The configuration for an empty or absent file: no TLS and no basic auth. */
    public static final WebConfig NONE = new WebConfig(
            Optional.empty(), true, new TreeMap<>(), Optional.empty(), Map.of(), List.of(), List.of(), false);

    public WebConfig {
        headers = Collections.unmodifiableSortedMap(new TreeMap<>(headers));
        passwords = Map.copyOf(passwords);
        authProxies = List.copyOf(authProxies);
        warnings = List.copyOf(warnings);
    }

    /**
     * The TLS configuration, with the JDK's names for protocols, cipher suites and curves.
     *
     * @param clientCa the CAs for client certificates, or empty to use the system CAs
     * @param clientAllowedNames the names of which a client certificate must have at least one, or empty to allow any
     *     name
     * @param cipherSuites the enabled cipher suites, or empty for the JDK defaults
     * @param curves the enabled curves, or empty for the JDK defaults
     * @param preferServerOrder true if the server's cipher suite order takes precedence over the client's
     */
    public record Tls(
            PemSource certificate,
            PemSource key,
            Optional<PemSource> clientCa,
            ClientAuth clientAuth,
            List<String> clientAllowedNames,
            List<String> protocols,
            List<String> cipherSuites,
            List<String> curves,
            boolean preferServerOrder) {
        public Tls {
            clientAllowedNames = List.copyOf(clientAllowedNames);
            protocols = List.copyOf(protocols);
            cipherSuites = List.copyOf(cipherSuites);
            curves = List.copyOf(curves);
        }

        /** Returns whether both settings admit the same clients, apart from changes within the CA file. */
        boolean hasSameClientPolicy(Tls other) {
            return clientAuth == other.clientAuth
                    && clientAllowedNames.equals(other.clientAllowedNames)
                    && clientCa.flatMap(PemSource::file).equals(other.clientCa.flatMap(PemSource::file))
                    && clientCa.map(PemSource::inline).equals(other.clientCa.map(PemSource::inline));
        }

        /** Returns the key of a restriction on clients that these settings have, and {@code next} lacks. */
        Optional<String> findRestrictionMissingFrom(Tls next) {
            if ((clientAuth.requiresCertificate() && !next.clientAuth.requiresCertificate())
                    || (clientAuth.verifiesCertificate() && !next.clientAuth.verifiesCertificate())) {
                return Optional.of("client_auth_type");
            }
            if (clientAuth.verifiesCertificate() && clientCa.isPresent() && next.clientCa.isEmpty()) {
                return Optional.of("client_ca_file");
            }
            return !clientAllowedNames.isEmpty() && next.clientAllowedNames.isEmpty()
                    ? Optional.of("client_allowed_sans")
                    : Optional.empty();
        }

        public List<String> enabledCipherSuites() {
            return cipherSuites.isEmpty() ? CipherSuites.DEFAULT_SUITES : cipherSuites;
        }
    }

    /**
     * The request rate limit.
     *
     * @param interval the time after which one more request is allowed
     * @param burst the number of requests allowed at once after an idle period
     */
    public record RateLimit(Duration interval, int burst) {}

    /** Returns whether client certificates are verified, so that the names in them can be trusted. */
    public boolean verifiesClients() {
        return tls.isPresent() && tls.get().clientAuth().verifiesCertificate();
    }

    /** Returns whether a client without a password, a proxy user or a certificate counts as {@code (anonymous)}. */
    public boolean requiresLogin() {
        return !passwords.isEmpty() || !authProxies.isEmpty();
    }

    /** Returns whether the node checks logins or client certificates, or rejects all requests. */
    public boolean authenticatesClients() {
        return requiresLogin() || verifiesClients() || isLocked;
    }

    WebConfig withTls(Optional<Tls> other) {
        return new WebConfig(other, http2, headers, rateLimit, passwords, authProxies, warnings, isLocked);
    }

    /**
     * Returns a locked copy, unless passwords or client certificates keep unknown clients out anyway.
     *
     * @param needsNames true if certificates count only with {@code client_allowed_sans}
     */
    WebConfig lockIfOpen(boolean needsNames) {
        boolean isOpen = !requiresLogin()
                && tls.filter(each -> each.clientAuth() == ClientAuth.REQUIRE_AND_VERIFY)
                        .filter(each ->
                                !needsNames || !each.clientAllowedNames().isEmpty())
                        .isEmpty();
        return new WebConfig(tls, http2, headers, rateLimit, passwords, authProxies, warnings, isOpen);
    }
}

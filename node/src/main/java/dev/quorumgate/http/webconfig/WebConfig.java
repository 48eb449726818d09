package dev.quorumgate.http.webconfig;

import dev.quorumgate.common.tls.CipherOrder;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.net.ssl.SSLParameters;

/**
 * The content of {@code --web.config.file}.
 *
 * @param http2 whether HTTP/2 is offered; only with TLS
 * @param headers for all responses
 * @param passwords bcrypt hashes by user name; empty if no password is needed
 * @param warnings for the author of the file, with line and column
 */
public record WebConfig(
        Optional<Tls> tls,
        boolean http2,
        SortedMap<String, String> headers,
        Optional<RateLimit> rateLimit,
        Map<String, Secret> passwords,
        List<String> warnings) {
    /** Neither TLS nor passwords: the meaning of an empty or missing file. */
    public static final WebConfig NONE =
            new WebConfig(Optional.empty(), true, new TreeMap<>(), Optional.empty(), Map.of(), List.of());

    public WebConfig {
        headers = Collections.unmodifiableSortedMap(new TreeMap<>(headers));
        passwords = Map.copyOf(passwords);
        warnings = List.copyOf(warnings);
    }

    /**
     * The TLS configuration, with the JDK's names for protocols, cipher suites and curves.
     *
     * @param clientCa those of the system if empty
     * @param clientAllowedNames a client certificate must have one of these names; any if empty
     * @param cipherSuites those of the JDK if empty
     * @param curves those of the JDK if empty
     * @param serverOrder whether the order of the server's cipher suites decides instead of the client's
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
            boolean serverOrder) {
        public Tls {
            clientAllowedNames = List.copyOf(clientAllowedNames);
            protocols = List.copyOf(protocols);
            cipherSuites = List.copyOf(cipherSuites);
            curves = List.copyOf(curves);
        }

        /** Sets the curves, and the order of the cipher suites, for one connection. */
        public void applyPreferences(SSLParameters parameters) {
            if (cipherSuites.isEmpty()) { // an explicit list may exist for compliance
                List<String> suites = CipherOrder.fastestFirst(List.of(parameters.getCipherSuites()));
                parameters.setCipherSuites(suites.toArray(String[]::new));
            }
            parameters.setUseCipherSuitesOrder(serverOrder);
            Curves.choose(parameters, curves);
        }
    }

    /**
     * The rate limit for requests.
     *
     * @param interval after which another request is allowed
     * @param burst number of requests allowed at once after a quiet time
     */
    public record RateLimit(Duration interval, int burst) {}

    /** Whether the names in client certificates can be trusted. */
    public boolean verifiesClients() {
        return tls.isPresent() && tls.get().clientAuth().verifies();
    }
}

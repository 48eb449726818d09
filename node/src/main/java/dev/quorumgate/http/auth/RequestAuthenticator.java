package dev.quorumgate.http.auth;

import dev.quorumgate.common.concurrent.RateLimit;
import dev.quorumgate.common.tls.CertificateNames;
import dev.quorumgate.gateway.telemetry.NodeMetrics;
import dev.quorumgate.http.webconfig.WebConfig;
import dev.quorumgate.http.webconfig.WebConfigFile;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a request may go on, over HTTP and over gRPC: it checks the rate limit, and then the password. Thread-safe.
 *
 * <p>The texts and the order of the checks are those of the Pushgateway.
 */
public final class RequestAuthenticator implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(RequestAuthenticator.class);

    private final Supplier<WebConfigFile.State> state;
    private final PasswordVerifier passwords = new PasswordVerifier();
    private final Optional<RateLimit> rateLimit;
    private final FailedLogins failures;

    /** Why a request is not admitted. */
    public enum Denial {
        RATE_LIMIT(429, "Too Many Requests"),
        NO_PASSWORD(401, "Unauthorized"),
        TOO_MANY_PASSWORDS(503, "too many passwords are being checked; try again soon");

        private final int status;
        private final String text;

        Denial(int status, String text) {
            this.status = status;
            this.text = text;
        }

        public int status() {
            return status;
        }

        public String text() {
            return text;
        }
    }

    /** A denial, or else the user of the password or the names in a verified client certificate. */
    public record Decision(Optional<Denial> denial, List<String> userNames) {
        private static Decision deny(Denial denial) {
            return new Decision(Optional.of(denial), List.of());
        }

        private static Decision admit(List<String> userNames) {
            return new Decision(Optional.empty(), userNames);
        }
    }

    /** @param state the current web configuration; the rate limit stays as it is at the start */
    public RequestAuthenticator(Supplier<WebConfigFile.State> state, NodeMetrics metrics) {
        this.state = state;
        this.failures = new FailedLogins(metrics);
        this.rateLimit = state.get()
                .config()
                .rateLimit()
                .map(limit -> new RateLimit(limit.interval(), limit.burst(), System::nanoTime));
    }

    WebConfig config() {
        return state.get().config();
    }

    /**
     * Decides about a request. The future is complete at once, or is completed by a thread that checks passwords, and must not do more.
     *
     * @param authorization the value of that header; null if there is none
     * @param certificate the one that the client has presented
     */
    public CompletableFuture<Decision> decide(
            @Nullable String authorization, Supplier<String> address, Supplier<Optional<X509Certificate>> certificate) {
        WebConfigFile.State now = state.get();
        if (rateLimit.isPresent() && !rateLimit.get().tryAcquire()) {
            return CompletableFuture.completedFuture(Decision.deny(Denial.RATE_LIMIT));
        }
        if (now.config().passwords().isEmpty()) {
            Optional<X509Certificate> verified = now.config().verifiesClients() ? certificate.get() : Optional.empty();
            return CompletableFuture.completedFuture(Decision.admit(
                    verified.map(each -> List.copyOf(CertificateNames.of(each))).orElse(List.of())));
        }
        return BasicCredentials.of(authorization)
                .map(credentials -> check(now.config(), credentials, address.get()))
                .orElseGet(() -> CompletableFuture.completedFuture(unauthorized(address.get())));
    }

    private CompletableFuture<Decision> check(WebConfig config, BasicCredentials credentials, String address) {
        return passwords.check(config.passwords(), credentials, address).thenApply(verdict -> {
            if (verdict == PasswordVerifier.Verdict.RIGHT) {
                return Decision.admit(List.of(credentials.user()));
            }
            failures.add(Optional.of(credentials.user()).filter(config.passwords()::containsKey), address);
            return verdict == PasswordVerifier.Verdict.WRONG
                    ? unauthorized(address)
                    : Decision.deny(Denial.TOO_MANY_PASSWORDS);
        });
    }

    private static Decision unauthorized(String address) {
        logger.debug("missing or wrong password from {}", address);
        return Decision.deny(Denial.NO_PASSWORD);
    }

    @Override
    public void close() {
        passwords.close();
    }
}

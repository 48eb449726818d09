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
 * Admits or rejects HTTP and gRPC requests, by checking the rate limit and then the credentials. Thread-safe.
 *
 * <p>The error messages and the order of the checks match the Pushgateway.
 */
public final class RequestAuthenticator implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(RequestAuthenticator.class);

    private final Supplier<WebConfigFile.State> state;
    private final PasswordVerifier passwords = new PasswordVerifier();
    private final Optional<RateLimit> rateLimit;
    private final FailedLogins failures;

    /** The reason why a request is rejected, with its HTTP status and message. */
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

    /**
     * The result of authenticating a request.
     *
     * @param denial why the request is rejected, or empty if it is admitted
     * @param userNames the basic auth user, or the names in a verified client certificate
     */
    public record Decision(Optional<Denial> denial, List<String> userNames) {
        private static Decision deny(Denial denial) {
            return new Decision(Optional.of(denial), List.of());
        }

        private static Decision admit(List<String> userNames) {
            return new Decision(Optional.empty(), userNames);
        }
    }

    /**
     * Creates the authenticator.
     *
     * @param state supplies the current web configuration. The rate limit is read only once, at startup
     */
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
     * Applies the rate limit to a request, and authenticates it. The future may complete on a password verifier thread,
     * so callers must do further work on another executor.
     *
     * @param authorization the {@code Authorization} header, or null if it is absent
     * @param certificate supplies the certificate that the client presented, if any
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

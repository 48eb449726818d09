package dev.quorumgate.http.auth;

import dev.quorumgate.cluster.health.Readiness;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.common.concurrent.RateLimit;
import dev.quorumgate.common.tls.CertificateNames;
import dev.quorumgate.gateway.telemetry.NodeMetrics;
import dev.quorumgate.gateway.telemetry.OutdatedLogins;
import dev.quorumgate.http.webconfig.WebConfig;
import dev.quorumgate.http.webconfig.WebConfigFile;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.view.StateView;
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

    private static final int PROXY_USER_LENGTH_MAX = 256;

    private final Supplier<WebConfigFile.State> webConfig;
    private final PasswordVerifier passwordVerifier = new PasswordVerifier();
    private final Optional<RateLimit> rateLimit;
    private final FailedLogins failedLogins;
    private final OutdatedLogins outdatedLogins;
    private final StateReader reader;
    private final Readiness readiness;

    /** The reason why a request is rejected, with its HTTP status and message. */
    public enum Denial {
        RATE_LIMIT(429, "Too Many Requests"),
        NO_PASSWORD(401, "Unauthorized"),
        WRONG_PASSWORD(401, "Unauthorized"),
        INVALID_PROXY_USER(
                400,
                "X-Forwarded-User: expected one user name of at most 256 characters, other than * and (anonymous)"),
        TOO_MANY_PASSWORDS(503, "too many passwords are being checked; try again soon"),
        STARTING(503, "not stored: this node is starting, and cannot confirm the access rules yet"),
        LOCKED(503, WebConfigFile.LOCK_REASON);

        private final int status;
        private final String message;

        Denial(int status, String message) {
            this.status = status;
            this.message = message;
        }

        public int status() {
            return status;
        }

        public String message() {
            return message;
        }

        /** Returns the reason to show among the refused pushes, or empty if this denial is not listed. */
        public Optional<String> listedReason() {
            return switch (this) {
                case NO_PASSWORD -> Optional.of("the client sent no basic auth credentials");
                case WRONG_PASSWORD -> Optional.of("the user name or password is wrong");
                case RATE_LIMIT, INVALID_PROXY_USER, TOO_MANY_PASSWORDS, STARTING, LOCKED -> Optional.empty();
            };
        }
    }

    /**
     * The result of authenticating a request.
     *
     * @param denial why the request is rejected, or empty if it is admitted
     * @param userNames the proxy or basic auth user, the names in a verified client certificate, or {@link
     *     Grant#UNAUTHENTICATED}
     */
    public record Decision(Optional<Denial> denial, List<String> userNames, boolean hasOldPassword) {
        private static Decision deny(Denial denial) {
            return new Decision(Optional.of(denial), List.of(), false);
        }

        private static Decision admit(List<String> userNames) {
            return new Decision(Optional.empty(), userNames, false);
        }
    }

    /**
     * Creates the authenticator.
     *
     * @param webConfig supplies the current web configuration. The rate limit is read only once, at startup
     * @param reader provides the rules, which say whether a client may skip its password
     */
    public RequestAuthenticator(
            Supplier<WebConfigFile.State> webConfig, StateReader reader, Readiness readiness, NodeMetrics metrics) {
        this.reader = reader;
        this.readiness = readiness;
        this.webConfig = webConfig;
        this.failedLogins = new FailedLogins(metrics);
        this.outdatedLogins = metrics.outdatedLogins();
        this.rateLimit = webConfig
                .get()
                .config()
                .rateLimit()
                .map(limit -> new RateLimit(limit.interval(), limit.burst(), System::nanoTime));
    }

    WebConfig config() {
        return webConfig.get().config();
    }

    /**
     * Applies the rate limit to a request, and authenticates it. The future may complete on a password verifier or Raft
     * thread, so callers must do further work on another executor.
     *
     * @param proxyUsers the user names that an authenticating proxy has sent, if the request comes from one
     * @param authorization the {@code Authorization} header, or null if it is absent
     * @param certificate supplies the certificate that the client presented, if any
     * @param isWrite true if the request pushes or deletes
     */
    public CompletableFuture<Decision> authenticate(
            List<String> proxyUsers,
            @Nullable String authorization,
            Supplier<String> address,
            Supplier<Optional<X509Certificate>> certificate,
            boolean isWrite) {
        WebConfigFile.State current = webConfig.get();
        if (rateLimit.isPresent() && !rateLimit.get().tryAcquire()) {
            return CompletableFuture.completedFuture(Decision.deny(Denial.RATE_LIMIT));
        }
        if (current.config().isLocked()) {
            return CompletableFuture.completedFuture(Decision.deny(Denial.LOCKED));
        }
        if (!proxyUsers.isEmpty()) {
            return CompletableFuture.completedFuture(
                    isValidProxyUser(proxyUsers)
                            ? Decision.admit(proxyUsers)
                            : Decision.deny(Denial.INVALID_PROXY_USER));
        }
        if (current.config().passwords().isEmpty()) {
            Optional<X509Certificate> verified =
                    current.config().verifiesClients() ? certificate.get() : Optional.empty();
            if (verified.isPresent() || !current.config().requiresLogin()) {
                return CompletableFuture.completedFuture(
                        Decision.admit(verified.map(each -> List.copyOf(CertificateNames.of(each)))
                                .orElse(List.of())));
            }
        }
        if (authorization == null && admitsWithoutPassword(reader.latestView(), isWrite)) {
            return CompletableFuture.completedFuture(Decision.admit(Grant.UNAUTHENTICATED));
        }
        if (authorization == null && isWrite && !readiness.hasStarted()) {
            return decideWhenCaughtUp(address.get());
        }
        Denial denial = BasicCredentials.hasScheme(authorization) ? Denial.WRONG_PASSWORD : Denial.NO_PASSWORD;
        return BasicCredentials.parse(authorization)
                .map(credentials -> checkPassword(current.config(), credentials, address.get()))
                .orElseGet(() -> CompletableFuture.completedFuture(denyUnauthorized(denial, address.get())));
    }

    /** Several values mean that the proxy has kept one from its client. */
    private static boolean isValidProxyUser(List<String> values) {
        String user = values.get(0);
        return values.size() == 1
                && !user.isEmpty()
                && user.length() <= PROXY_USER_LENGTH_MAX
                && !user.equals(Grant.EVERYONE)
                && !user.equals(Grant.ANONYMOUS);
    }

    /**
     * Decides on a write without credentials, for which a starting node may not have loaded the entry yet. Senders do
     * not retry a 401. Reads cannot wait like this, because an operator must be able to log in without a quorum.
     */
    private CompletableFuture<Decision> decideWhenCaughtUp(String address) {
        return reader.readLinearizable().handle((view, failure) -> {
            if (failure != null) {
                return Decision.deny(Denial.STARTING);
            }
            return admitsWithoutPassword(view, /* isWrite= */ true)
                    ? Decision.admit(Grant.UNAUTHENTICATED)
                    : denyUnauthorized(Denial.NO_PASSWORD, address);
        });
    }

    /** The handlers check the permission for each group. Reads without such a check must not open to mere senders. */
    private static boolean admitsWithoutPassword(StateView view, boolean isWrite) {
        Rules current = view.rules().document();
        return current.admitsAnonymousClients()
                && (isWrite
                        || Permissions.of(current, Grant.UNAUTHENTICATED)
                                .checkForAnyGroup(Permission.SCRAPE)
                                .isEmpty());
    }

    private CompletableFuture<Decision> checkPassword(WebConfig config, BasicCredentials credentials, String address) {
        return passwordVerifier.verify(config.passwords(), credentials, address).thenApply(result -> {
            if (result == PasswordVerifier.Result.RIGHT) {
                return Decision.admit(List.of(credentials.user()));
            }
            if (result == PasswordVerifier.Result.OLD) {
                outdatedLogins.recordRequest(credentials.user());
                return new Decision(Optional.empty(), List.of(credentials.user()), true);
            }
            failedLogins.record(Optional.of(credentials.user()).filter(config.passwords()::containsKey), address);
            return result == PasswordVerifier.Result.WRONG
                    ? denyUnauthorized(Denial.WRONG_PASSWORD, address)
                    : Decision.deny(Denial.TOO_MANY_PASSWORDS);
        });
    }

    private static Decision denyUnauthorized(Denial denial, String address) {
        logger.debug("missing or wrong password from {}", address);
        return Decision.deny(denial);
    }

    @Override
    public void close() {
        passwordVerifier.close();
    }
}

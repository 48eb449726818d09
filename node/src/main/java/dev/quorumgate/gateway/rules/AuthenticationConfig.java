package dev.quorumgate.gateway.rules;

import dev.quorumgate.proto.admin.DiagnoseReply;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The parts of a node's web configuration that determine how HTTP clients are identified.
 *
 * @param users the basic auth user names, sorted
 * @param hashDigests a digest of each user's password hashes; empty for a member of 0.7.0
 * @param allowsAnyName true if the node asks for client certificates, but does not restrict their names
 * @param isLocked true while the node rejects all requests, because it cannot apply its changed web configuration
 */
public record AuthenticationConfig(
        List<String> users,
        Map<String, Integer> hashDigests,
        boolean hasAuthProxy,
        boolean asksForCertificates,
        boolean verifiesCertificates,
        boolean isCertificateOptional,
        boolean allowsAnyName,
        boolean isLocked) {
    public AuthenticationConfig {
        users = users.stream().sorted().toList();
    }

    public static AuthenticationConfig fromProto(DiagnoseReply.Logins message) {
        return new AuthenticationConfig(
                message.getUsersList(),
                message.getHashDigestsMap(),
                message.getHasAuthProxy(),
                message.getAsksForCertificates(),
                message.getVerifiesCertificates(),
                message.getCertificateIsOptional(),
                message.getAllowsAnyName(),
                message.getLocked());
    }

    public DiagnoseReply.Logins toProto() {
        return DiagnoseReply.Logins.newBuilder()
                .addAllUsers(users)
                .putAllHashDigests(hashDigests)
                .setHasAuthProxy(hasAuthProxy)
                .setAsksForCertificates(asksForCertificates)
                .setVerifiesCertificates(verifiesCertificates)
                .setCertificateIsOptional(isCertificateOptional)
                .setAllowsAnyName(allowsAnyName)
                .setLocked(isLocked)
                .build();
    }

    /** Returns whether the node checks passwords or client certificates, or rejects all requests. */
    public boolean identifiesClients() {
        return !users.isEmpty() || hasAuthProxy || asksForCertificates || isLocked;
    }

    /** Returns a check of clients that {@code other} makes and this node does not, as a noun phrase. */
    public Optional<String> findMissingCheck(AuthenticationConfig other) {
        if (other.isLocked && !identifiesClients()) {
            return Optional.of("authentication");
        }
        if (users.isEmpty() && !other.users.isEmpty()) {
            return Optional.of("basic auth");
        }
        if (other.hasAuthProxy && !hasAuthProxy && users.isEmpty()) {
            return Optional.of("auth_proxy_addresses");
        }
        if (!verifiesCertificates && other.verifiesCertificates) {
            return Optional.of("verifying client certificates");
        }
        if (!requiresCertificates() && other.requiresCertificates()) {
            return Optional.of("requiring client certificates");
        }
        return Optional.of("client_allowed_sans")
                .filter(any -> allowsAnyName && other.asksForCertificates && !other.allowsAnyName);
    }

    private boolean requiresCertificates() {
        return asksForCertificates && !isCertificateOptional;
    }

    /** Returns whether user names come from client certificates, which is never the case when basic auth is enabled. */
    public boolean usesCertificateNames() {
        return users.isEmpty() && verifiesCertificates;
    }

    /** Describes the authentication method and users, as a phrase that completes a sentence such as "n1 has …". */
    public String describe() {
        if (isLocked) {
            return "no admitted clients (its web configuration has an error)";
        }
        return describeOwnUsers() + (hasAuthProxy ? ", and the users of an authenticating proxy" : "");
    }

    private String describeOwnUsers() {
        if (!users.isEmpty()) {
            return "basic auth for " + AccessUserCheck.quoteNames(users)
                    + (verifiesCertificates ? " (so the names in client certificates are ignored)" : "");
        }
        if (verifiesCertificates) {
            return "the names in client certificates as users";
        }
        return asksForCertificates
                ? "no users (client_auth_type does not verify certificates)"
                : hasAuthProxy ? "no passwords" : "no users";
    }
}

package dev.quorumgate.gateway.rules;

import dev.quorumgate.proto.admin.DiagnoseReply;
import java.util.List;

/**
 * How the web configuration of a node identifies HTTP clients.
 *
 * @param users those with a password, sorted
 */
public record AuthenticationConfig(List<String> users, boolean asksForCertificates, boolean verifiesCertificates) {
    public AuthenticationConfig {
        users = users.stream().sorted().toList();
    }

    public static AuthenticationConfig of(DiagnoseReply.Logins message) {
        return new AuthenticationConfig(
                message.getUsersList(), message.getAsksForCertificates(), message.getVerifiesCertificates());
    }

    public DiagnoseReply.Logins message() {
        return DiagnoseReply.Logins.newBuilder()
                .addAllUsers(users)
                .setAsksForCertificates(asksForCertificates)
                .setVerifiesCertificates(verifiesCertificates)
                .build();
    }

    /** Whether clients have the names in their certificates. With passwords, certificates do not name the user. */
    public boolean usesCertificateNames() {
        return users.isEmpty() && verifiesCertificates;
    }

    /** Describes the clients, for a sentence such as "n1 has …". */
    public String describe() {
        if (!users.isEmpty()) {
            return "basic auth for " + AccessUserCheck.quoted(users)
                    + (verifiesCertificates ? " (so the names in client certificates are ignored)" : "");
        }
        if (verifiesCertificates) {
            return "the names in client certificates as users";
        }
        return asksForCertificates ? "no users (client_auth_type does not verify certificates)" : "no users";
    }
}

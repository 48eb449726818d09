package dev.quorumgate.app.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.rules.AuthenticationConfig;
import dev.quorumgate.http.webconfig.WebConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Goal: a node that rejects all requests does not count as open, for its loopback ports and for new members. */
class LockedNodeAuthenticationTest {
    @Test
    void lockedNodeCountsAsAuthenticating() {
        WebConfig web = new WebConfig(
                Optional.empty(), true, new TreeMap<>(), Optional.empty(), Map.of(), List.of(), List.of(), true);
        AuthenticationConfig locked = AuthenticationConfig.fromProto(
                HostDiagnosticsCollector.toAuthenticationConfig(web).toProto());
        AuthenticationConfig open = HostDiagnosticsCollector.toAuthenticationConfig(WebConfig.NONE);

        assertThat(locked.identifiesClients()).isTrue();
        assertThat(open.identifiesClients()).isFalse();
        assertThat(open.findMissingCheck(locked)).contains("authentication");
        assertThat(open.findMissingCheck(open)).isEmpty();
    }
}

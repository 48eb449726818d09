package dev.quorumgate.app.wiring;

import dev.quorumgate.common.grpc.LocalCallers;
import dev.quorumgate.http.webconfig.WebConfigFile;
import dev.quorumgate.state.view.StateView;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Supplies {@link LocalCallers} with the reason why a node's loopback ports are closed to other users: whenever its HTTP
 * port is not open to everybody either. Thread-safe.
 */
public final class PortRestriction implements Supplier<Optional<String>> {
    private final WebConfigFile webConfig;
    private volatile @Nullable Supplier<StateView> state;
    private volatile boolean isCaughtUp;

    public PortRestriction(WebConfigFile webConfig) {
        this.webConfig = webConfig;
    }

    public void setState(Supplier<StateView> latestView) {
        state = latestView;
    }

    /** Records that the state has the cluster's current rules. */
    public void markCaughtUp() {
        isCaughtUp = true;
    }

    @Override
    public Optional<String> get() {
        if (HostDiagnosticsCollector.toAuthenticationConfig(webConfig.state().config())
                .identifiesClients()) {
            return Optional.of("the node authenticates HTTP clients");
        }
        Supplier<StateView> latestView = state;
        if (latestView != null && latestView.get().rules().document().restrictsAccess()) {
            return Optional.of("the cluster has access rules");
        }
        return isCaughtUp
                ? Optional.empty()
                : Optional.of("the node is starting, and does not know its access rules yet");
    }
}

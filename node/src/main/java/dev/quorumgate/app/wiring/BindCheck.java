package dev.quorumgate.app.wiring;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.config.ListenAddress;
import java.io.IOException;

/** Checks whether an address is free. */
public final class BindCheck {
    private BindCheck() {}

    /** Fails if the address is not free. The message says what to do. */
    public static void require(String flag, ListenAddress address) throws IOException {
        try {
            address.tryToListen();
        } catch (IOException | RuntimeException e) {
            throw refusal(flag, address, e);
        }
    }

    /** Fails if this process could not listen on the address even if it were free. */
    public static void requirePermitted(String flag, ListenAddress address) throws IOException {
        try {
            address.requirePermitted();
        } catch (IOException | RuntimeException e) {
            throw refusal(flag, address, e);
        }
    }

    /** The error for an address that is not free. */
    public static IOException refusal(String flag, ListenAddress address, Exception cause) {
        String reason = address.toSocketAddress().isUnresolved()
                ? "no host of this name is known; correct it, or the DNS or hosts file of this machine"
                : ListenAddress.refusal(String.valueOf(Futures.root(cause).getMessage()));
        return new IOException(flag + ": cannot listen on '" + address + "': " + reason, cause);
    }
}

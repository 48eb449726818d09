package dev.quorumgate.app.wiring;

import com.google.common.base.Throwables;
import dev.quorumgate.config.ListenAddress;
import java.io.IOException;

/** Checks that this process can bind a listen address, and explains bind failures to the operator. */
public final class BindCheck {
    private BindCheck() {}

    /** Throws if the address cannot be bound, with a message that names the flag and the remedy. */
    public static void requireBindable(String flag, ListenAddress address) throws IOException {
        try {
            address.checkBindable();
        } catch (IOException | RuntimeException e) {
            throw toBindError(flag, address, e);
        }
    }

    /** Throws if this process could not bind the address even if the address were free. */
    public static void requirePermitted(String flag, ListenAddress address) throws IOException {
        try {
            address.checkBindPermission();
        } catch (IOException | RuntimeException e) {
            throw toBindError(flag, address, e);
        }
    }

    /** Returns an exception that explains why the flag's address could not be bound. */
    public static IOException toBindError(String flag, ListenAddress address, Exception cause) {
        String reason = address.toSocketAddress().isUnresolved()
                ? "no host of this name is known; correct it, or the DNS or hosts file of this machine"
                : ListenAddress.explainBindError(
                        String.valueOf(Throwables.getRootCause(cause).getMessage()));
        return new IOException(flag + ": cannot listen on '" + address + "': " + reason, cause);
    }
}

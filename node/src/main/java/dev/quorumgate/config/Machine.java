package dev.quorumgate.config;

import java.util.List;
import java.util.Optional;

/**
 * Provides the host name and IP addresses of the machine that the process runs on. Any method may block on a DNS
 * lookup.
 */
public interface Machine {

    Machine LOCAL = new LocalMachine();

    /** What a host name or IP address resolves to, as seen from this machine. */
    enum Location {
        /**
         * A loopback address, which other machines cannot reach. Debian and Ubuntu resolve the local host name to
         * 127.0.1.1.
         */
        LOOPBACK,
        /** The address of a network interface on this machine. */
        INTERFACE,
        /** The address of another machine, or of a router that forwards ports. */
        ELSEWHERE,
        /** An unresolvable host: the name is wrong, or DNS is unavailable. */
        UNKNOWN;

        public boolean isLocal() {
            return this == LOOPBACK || this == INTERFACE;
        }
    }

    /** Returns the host name, or an empty string if the operating system does not report one. */
    String hostName();

    Location locateHost(String host);

    /** Returns the IP addresses of all network interfaces, excluding loopback and link-local addresses. */
    List<String> addresses();

    /** Returns the fully qualified host name for an IP address, or the address itself if the lookup fails. */
    String reverseLookup(String address);

    /** Returns the local IP address used for connections to {@code host}, or empty if there is no route. */
    Optional<String> findSourceAddress(String host);
}

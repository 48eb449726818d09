package dev.quorumgate.config;

import java.util.List;
import java.util.Optional;

/** The name and the addresses of the machine that a process runs on. Each method may wait for the DNS. */
public interface Machine {

    Machine LOCAL = new LocalMachine();

    /** Where a host name or an IP address leads on this machine. */
    enum Location {
        /** To an address that other machines cannot use. Debian and Ubuntu resolve the machine's own name to 127.0.1.1. */
        LOOPBACK,
        /** To a network interface of this machine. */
        INTERFACE,
        /** To another machine, or to a router that forwards ports. */
        ELSEWHERE,
        /** The name is wrong, or the DNS does not answer. */
        UNKNOWN;

        public boolean isHere() {
            return this == LOOPBACK || this == INTERFACE;
        }
    }

    /** The host name; empty if the system does not report it. */
    String hostName();

    Location locate(String host);

    /** The IP addresses of the network interfaces, without loopback and link-local ones. */
    List<String> addresses();

    /** The full name that an IP address resolves to; the address itself if there is none. */
    String nameOf(String address);

    /** The IP address from which this machine connects to a host; empty if there is no route. */
    Optional<String> addressTowards(String host);
}

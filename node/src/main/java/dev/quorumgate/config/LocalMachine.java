package dev.quorumgate.config;

import dev.quorumgate.cluster.model.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A {@link Machine} that queries the operating system for the local host name and addresses. */
final class LocalMachine implements Machine {

    /**
     * The file that holds the host name on Linux. Preferred to the Java API, which fails if the name does not resolve.
     */
    private static final Path LINUX_HOSTNAME_FILE = Path.of("/proc/sys/kernel/hostname");

    @Override
    public String hostName() {
        try {
            return Files.isReadable(LINUX_HOSTNAME_FILE)
                    ? String.join("", Files.readAllLines(LINUX_HOSTNAME_FILE)).strip()
                    : InetAddress.getLocalHost().getHostName();
        } catch (IOException e) {
            return "";
        }
    }

    @Override
    public Location locateHost(String host) {
        try {
            InetAddress address = InetAddress.getByName(host);
            if (address.isLoopbackAddress()) {
                return Location.LOOPBACK;
            }
            return NetworkInterface.getByInetAddress(address) == null ? Location.ELSEWHERE : Location.INTERFACE;
        } catch (IOException e) {
            return Location.UNKNOWN;
        }
    }

    @Override
    public String reverseLookup(String address) {
        try {
            return InetAddress.getByName(address).getCanonicalHostName();
        } catch (IOException e) {
            return address;
        }
    }

    @Override
    public List<String> addresses() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                    .map(LocalMachine::formatAddress)
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    @Override
    public Optional<String> findSourceAddress(String host) {
        // Connecting a UDP socket selects a route without sending anything.
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(host, Member.ADMIN_PORT));
            return Optional.of(socket.getLocalAddress())
                    .filter(address -> !address.isAnyLocalAddress())
                    .map(LocalMachine::formatAddress);
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty();
        }
    }

    /** Formats an IP address without its {@code %interface} suffix, which is meaningless on other machines. */
    private static String formatAddress(InetAddress address) {
        return address.getHostAddress().replaceFirst("%.*", "");
    }
}

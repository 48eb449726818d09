package dev.quorumgate.config;

import com.google.common.net.InetAddresses;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Optional;

/**
 * An IP network (CIDR range), or a single IP address.
 *
 * @param prefixBits the number of leading bits that all addresses in the range share
 */
public record AddressRange(InetAddress address, int prefixBits) {
    /** Parses {@code ADDRESS} or {@code ADDRESS/BITS}. */
    public static Optional<AddressRange> parse(String text) {
        String[] parts = text.split("/", 2);
        return parseIpLiteral(parts[0]).flatMap(address -> {
            int addressBits = Byte.SIZE * address.getAddress().length;
            int bits = parts.length == 1
                    ? addressBits
                    : parts[1].matches("\\d{1,3}") ? Integer.parseInt(parts[1]) : addressBits + 1;
            return bits <= addressBits ? Optional.of(new AddressRange(address, bits)) : Optional.empty();
        });
    }

    /**
     * Parses an IP address literal, or returns empty for any other string. Never performs a DNS lookup, because the
     * string may come from a client.
     */
    public static Optional<InetAddress> parseIpLiteral(String text) {
        // A zone, as in fe80::1%eth0, is meaningful only on the machine that wrote it.
        return text.contains("%") || !InetAddresses.isInetAddress(text)
                ? Optional.empty()
                : Optional.of(InetAddresses.forString(text));
    }

    public boolean contains(InetAddress other) {
        byte[] networkBytes = address.getAddress();
        byte[] otherBytes = other.getAddress();
        return networkBytes.length == otherBytes.length
                && new BigInteger(1, networkBytes)
                                .xor(new BigInteger(1, otherBytes))
                                .bitLength()
                        <= Byte.SIZE * networkBytes.length - prefixBits;
    }
}

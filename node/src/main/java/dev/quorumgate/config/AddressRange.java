package dev.quorumgate.config;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An IP network (CIDR range), or a single IP address.
 *
 * @param prefixBits the number of leading bits that all addresses in the range share
 */
public record AddressRange(InetAddress address, int prefixBits) {
    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");
    private static final Pattern IPV6 = Pattern.compile("[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]{1,44}");

    /** Parses {@code ADDRESS} or {@code ADDRESS/BITS}. */
    static Optional<AddressRange> parse(String text) {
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
        try {
            if (IPV4.matcher(text).matches()) {
                return Optional.of(InetAddress.getByName(text));
            }
            return IPV6.matcher(text).matches()
                    ? Optional.of(InetAddress.getByName("[" + text + "]"))
                    : Optional.empty();
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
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

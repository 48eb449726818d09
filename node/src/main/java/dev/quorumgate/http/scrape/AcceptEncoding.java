package dev.quorumgate.http.scrape;

import dev.quorumgate.gateway.scrape.Compression;
import java.util.Locale;

/**
 * Negotiates the compression of a scrape from the {@code Accept-Encoding} header. Selects gzip or zstd, whichever has
 * the higher quality value, provided that the value exceeds both zero and the quality of {@code identity}. A tie goes
 * to gzip, whose blocks are more likely to be cached. {@code *} is ignored.
 *
 * <p>The Pushgateway offers only gzip.
 */
public final class AcceptEncoding {
    private double gzipQuality;
    private double zstdQuality;
    private double identityQuality;

    private AcceptEncoding(String header) {
        for (String clause : header.split(",", -1)) {
            parseClause(clause);
        }
    }

    /**
     * Returns the compression that the client prefers.
     *
     * @param header the {@code Accept-Encoding} value, or an empty string if the header is absent
     */
    public static Compression negotiate(String header) {
        return new AcceptEncoding(header).selectCompression();
    }

    private void parseClause(String clause) {
        String[] parts = clause.split(";", -1);
        double quality = 1;
        for (String parameter : parts) {
            String stripped = parameter.strip();
            if (stripped.startsWith("q=")) {
                quality = parseQuality(stripped.substring(2));
            }
        }
        switch (parts[0].strip().toLowerCase(Locale.ROOT)) {
            case "gzip" -> gzipQuality = quality;
            case "zstd" -> zstdQuality = quality;
            case "identity" -> identityQuality = quality;
            default -> {}
        }
    }

    private Compression selectCompression() {
        if (zstdQuality > gzipQuality && zstdQuality > identityQuality && Compression.ZSTD.isAvailable()) {
            return Compression.ZSTD;
        }
        return gzipQuality > 0 && gzipQuality > identityQuality ? Compression.GZIP : Compression.IDENTITY;
    }

    private static double parseQuality(String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}

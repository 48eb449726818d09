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
    private double gzip;
    private double zstd;
    private double identity;

    private AcceptEncoding(String header) {
        for (String clause : header.split(",", -1)) {
            read(clause);
        }
    }

    /**
     * Returns the compression that the client prefers.
     *
     * @param header the {@code Accept-Encoding} value, or an empty string if the header is absent
     */
    public static Compression preferred(String header) {
        return new AcceptEncoding(header).preferred();
    }

    private void read(String clause) {
        String[] parts = clause.split(";", -1);
        double quality = 1;
        for (String parameter : parts) {
            String stripped = parameter.strip();
            if (stripped.startsWith("q=")) {
                quality = qualityOf(stripped.substring(2));
            }
        }
        switch (parts[0].strip().toLowerCase(Locale.ROOT)) {
            case "gzip" -> gzip = quality;
            case "zstd" -> zstd = quality;
            case "identity" -> identity = quality;
            default -> {}
        }
    }

    private Compression preferred() {
        if (zstd > gzip && zstd > identity && Compression.ZSTD.isAvailable()) {
            return Compression.ZSTD;
        }
        return gzip > 0 && gzip > identity ? Compression.GZIP : Compression.IDENTITY;
    }

    private static double qualityOf(String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}

package dev.quorumgate.http.scrape;

import dev.quorumgate.gateway.scrape.Compression;
import dev.quorumgate.metrics.write.ExpositionFormat;
import java.util.List;
import java.util.Locale;
import org.eclipse.jetty.http.QuotedQualityCSV;

/**
 * Negotiates the compression of a scrape from the {@code Accept-Encoding} header. Selects gzip or zstd, whichever has
 * the higher quality value, provided that the value exceeds both zero and the quality of {@code identity}. A tie goes
 * to gzip, whose blocks are more likely to be cached. {@code *} is ignored.
 *
 * <p>The Pushgateway offers only gzip.
 */
public final class AcceptEncoding {
    /** The supported encodings, in the order that breaks ties. */
    private static final List<String> ENCODINGS = List.of("identity", "gzip", "zstd");

    private AcceptEncoding() {}

    /**
     * Returns the compression that the client prefers.
     *
     * @param header the {@code Accept-Encoding} value, or an empty string if the header is absent
     */
    public static Compression negotiate(String header) {
        if (header.length() > ExpositionFormat.HEADER_LENGTH_MAX) {
            return Compression.IDENTITY;
        }
        QuotedQualityCSV accepted = new QuotedQualityCSV(ENCODINGS);
        try {
            accepted.addValue(header.toLowerCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            return Compression.IDENTITY; // a malformed header must not fail a scrape
        }
        return accepted.getValues().stream()
                .filter(ENCODINGS::contains)
                .map(name -> Compression.valueOf(name.toUpperCase(Locale.ROOT)))
                .filter(Compression::isAvailable)
                .findFirst()
                .orElse(Compression.IDENTITY);
    }
}

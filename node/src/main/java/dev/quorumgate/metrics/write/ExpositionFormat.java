package dev.quorumgate.metrics.write;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The encoding and the name escaping scheme of a scrape response.
 *
 * <p>As in the Pushgateway, {@code Accept} clauses are tried in order of descending quality, and the text format is the
 * fallback. Unlike in the Pushgateway, OpenMetrics 1.0 is also offered.
 *
 * @param encoding the wire format of the families
 * @param escaping the scheme for non-legacy names, which is reported in the {@code Content-Type}
 * @param hasTextAlternative true if the scraper prefers OpenMetrics, but also accepts the text format
 */
public record ExpositionFormat(Encoding encoding, Escaping escaping, boolean hasTextAlternative) {
    /** A longer header is ignored, because its clauses would take up to 90 times their size. */
    public static final int HEADER_LENGTH_MAX = 4096;

    public ExpositionFormat(Encoding encoding, Escaping escaping) {
        this(encoding, escaping, false);
    }

    /** The wire formats of a scrape response. */
    public enum Encoding {
        TEXT("text/plain; version=0.0.4; charset=utf-8"),
        OPENMETRICS("application/openmetrics-text; version=1.0.0; charset=utf-8"),
        PROTOBUF(protobufContentType("delimited")),
        /** Human-readable protobuf, with one line per field. */
        PROTOBUF_TEXT(protobufContentType("text")),
        /** Human-readable protobuf, with one line per family. */
        PROTOBUF_COMPACT_TEXT(protobufContentType("compact-text"));

        private final String contentType;

        Encoding(String contentType) {
            this.contentType = contentType;
        }

        private static String protobufContentType(String encoding) {
            return "application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=" + encoding;
        }
    }

    /**
     * Selects the response format for a scrape request.
     *
     * @param accept the first {@code Accept} header line, or an empty string if there is none
     */
    public static ExpositionFormat negotiate(String accept) {
        if (accept.length() > HEADER_LENGTH_MAX) {
            return negotiate("");
        }
        List<AcceptClause> clauses = new ArrayList<>();
        for (String text : accept.split(",", -1)) {
            clauses.add(AcceptClause.parse(text));
        }
        // The sort is stable, so clauses of equal quality keep their order.
        clauses.sort(Comparator.comparingDouble((AcceptClause clause) -> clause.quality)
                .reversed());
        // Prometheus 2, which sends no escaping parameter, gets the text format, as from the Pushgateway. With
        // OpenMetrics, it would store the metadata of a counter x_total under the name x.
        boolean acceptsText = clauses.stream().anyMatch(AcceptClause::acceptsText);
        // As in the Pushgateway, a clause without an escaping parameter inherits it from the previous clause.
        Escaping escaping = Escaping.UNDERSCORES;
        for (AcceptClause clause : clauses) {
            if (clause.quality > 0) {
                escaping = clause.escaping().orElse(escaping);
                Optional<Encoding> encoding = clause.encoding();
                boolean hasTextAlternative = acceptsText && encoding.equals(Optional.of(Encoding.OPENMETRICS));
                boolean isPrometheus2 = hasTextAlternative && !clause.parameters.containsKey("escaping");
                if (encoding.isPresent() && !isPrometheus2) {
                    return new ExpositionFormat(encoding.get(), escaping, hasTextAlternative);
                }
            }
        }
        return new ExpositionFormat(Encoding.TEXT, escaping);
    }

    /** Returns the {@code Content-Type} of the scrape response. */
    public String contentType() {
        return encoding.contentType + "; escaping=" + escaping.headerValue();
    }

    /** Returns the text format with the same escaping scheme. */
    public ExpositionFormat asText() {
        return new ExpositionFormat(Encoding.TEXT, escaping);
    }

    private record AcceptClause(String type, Map<String, String> parameters, double quality) {
        static AcceptClause parse(String text) {
            String[] parts = text.split(";", -1);
            Map<String, String> parameters = new TreeMap<>();
            for (int i = 1; i < parts.length; i++) {
                int equals = parts[i].indexOf('=');
                if (equals > 0) {
                    parameters.put(
                            parts[i].substring(0, equals).strip().toLowerCase(Locale.ROOT),
                            unquote(parts[i].substring(equals + 1).strip()));
                }
            }
            return new AcceptClause(
                    parts[0].strip().toLowerCase(Locale.ROOT),
                    parameters,
                    parseQuality(parameters.getOrDefault("q", "1")));
        }

        Optional<Encoding> encoding() {
            return switch (type) {
                case "text/plain" -> Optional.of(Encoding.TEXT).filter(text -> hasVersion("0.0.4"));
                case "application/openmetrics-text" ->
                    Optional.of(Encoding.OPENMETRICS).filter(text -> hasVersion("1.0.0"));
                case "application/vnd.google.protobuf" -> protobufEncoding();
                default -> Optional.empty();
            };
        }

        boolean acceptsText() {
            return quality > 0 && (type.equals("text/plain") || type.equals("*/*"));
        }

        Optional<Escaping> escaping() {
            return Escaping.of(parameters.getOrDefault("escaping", ""));
        }

        private boolean hasVersion(String version) {
            return parameters.getOrDefault("version", version).equals(version);
        }

        private Optional<Encoding> protobufEncoding() {
            if (!"io.prometheus.client.MetricFamily".equals(parameters.get("proto"))) {
                return Optional.empty();
            }
            return switch (parameters.getOrDefault("encoding", "")) {
                case "delimited" -> Optional.of(Encoding.PROTOBUF);
                case "text" -> Optional.of(Encoding.PROTOBUF_TEXT);
                case "compact-text" -> Optional.of(Encoding.PROTOBUF_COMPACT_TEXT);
                default -> Optional.empty();
            };
        }

        private static String unquote(String value) {
            return value.length() >= 2 && value.startsWith("\"") && value.endsWith("\"")
                    ? value.substring(1, value.length() - 1)
                    : value;
        }

        private static double parseQuality(String text) {
            try {
                return Double.parseDouble(text);
            } catch (NumberFormatException e) {
                return 1;
            }
        }
    }
}

package dev.quorumgate.metrics.parse.protobuf;

/**
 * The wire types of the messages that are stored and served byte for byte. Most parsers treat a known field with
 * another wire type as unknown, but Prometheus rejects the whole scrape.
 */
enum StoredMessage {
    METRIC("2222202"),
    /** A gauge or an untyped value. */
    VALUE("1"),
    COUNTER("122"),
    SUMMARY("0122"),
    QUANTILE("11"),
    /** Fields 10, 11, 13 and 14 may also be packed, which their reader handles. */
    HISTOGRAM("0121010120120122"),
    BUCKET("0121"),
    SPAN("00"),
    EXEMPLAR("212"),
    LABEL_PAIR("22"),
    TIMESTAMP("00");

    /** The wire type of each field as a digit, starting at field 1. */
    private final String wireTypes;

    StoredMessage(String wireTypes) {
        this.wireTypes = wireTypes;
    }

    /** Returns whether the tag is that of an unknown field, or has its field's wire type. */
    boolean allows(int tag) {
        int field = tag >>> 3;
        return field > wireTypes.length() || wireTypes.charAt(field - 1) - '0' == (tag & 7);
    }
}

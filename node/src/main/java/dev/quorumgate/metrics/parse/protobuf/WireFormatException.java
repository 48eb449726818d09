package dev.quorumgate.metrics.parse.protobuf;

/** Thrown if the input violates the protobuf wire format. */
final class WireFormatException extends Exception {
    private static final long serialVersionUID = 1L;

    WireFormatException() {
        super(null, null, false, false);
    }
}

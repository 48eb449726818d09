package dev.quorumgate.metrics.parse.protobuf;

import dev.quorumgate.metrics.format.Decimals;
import dev.quorumgate.metrics.format.DistinctBounds;
import dev.quorumgate.metrics.format.ParserMemory;
import org.jspecify.annotations.Nullable;

/** Checks that a protobuf {@code Summary} message is well-formed and has no duplicate quantiles. */
final class SummaryMessageValidator {
    private static final int QUANTILE = (3 << 3) | 2;
    private static final int CREATED_TIMESTAMP = (4 << 3) | 2;
    private static final int QUANTILE_QUANTILE = (1 << 3) | 1;

    private final WireReader reader;
    private final DistinctBounds quantiles;
    private @Nullable String error;

    SummaryMessageValidator(WireReader reader, ParserMemory memory) {
        this.reader = reader;
        this.quantiles = new DistinctBounds(memory);
    }

    /**
     * Consumes the summary in the current field, and returns the first validation error, or null if the summary is
     * valid.
     */
    @Nullable
    String validate() throws WireFormatException {
        int outerEnd = reader.enterDelimited();
        for (int tag = reader.nextTag(); tag != 0; tag = reader.nextTag()) {
            switch (tag) {
                case QUANTILE -> readQuantile();
                case CREATED_TIMESTAMP -> reader.skipMessage(StoredMessage.TIMESTAMP);
                default -> reader.skipField(tag, StoredMessage.SUMMARY);
            }
        }
        reader.leaveDelimited(outerEnd);
        return error;
    }

    private void readQuantile() throws WireFormatException {
        double quantile = 0;
        int outerEnd = reader.enterDelimited();
        for (int tag = reader.nextTag(); tag != 0; tag = reader.nextTag()) {
            if (tag == QUANTILE_QUANTILE) {
                quantile = reader.readDouble();
            } else {
                reader.skipField(tag, StoredMessage.QUANTILE);
            }
        }
        reader.leaveDelimited(outerEnd);
        if (!quantiles.add(quantile) && error == null) {
            error = "second quantile " + Decimals.format(quantile);
        }
    }
}

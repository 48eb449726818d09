package dev.quorumgate.metrics.parse.protobuf;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.ParserMemory;
import dev.quorumgate.metrics.model.Label;

/** Reads the {@code LabelPair} messages in the metrics and exemplars of one family. */
final class LabelPairReader {
    private static final int NAME = (1 << 3) | 2;
    private static final int VALUE = (2 << 3) | 2;
    private static final int EXEMPLAR_LABEL = (1 << 3) | 2;
    private static final int EXEMPLAR_TIMESTAMP = (3 << 3) | 2;

    private final WireReader reader;
    private final String metricName;
    private final ParserMemory memory;

    LabelPairReader(WireReader reader, String metricName, ParserMemory memory) {
        this.memory = memory;
        this.reader = reader;
        this.metricName = metricName;
    }

    /** Reads a label pair. A missing name or value becomes an empty string. */
    Label read() throws WireFormatException, MalformedPushException {
        String name = "";
        String value = "";
        int outerEnd = reader.enterDelimited();
        for (int tag = reader.nextTag(); tag != 0; tag = reader.nextTag()) {
            switch (tag) {
                case NAME -> name = readString("invalid label name ");
                case VALUE -> value = readString("invalid label value ");
                default -> reader.skipField(tag, StoredMessage.LABEL_PAIR);
            }
        }
        reader.leaveDelimited(outerEnd);
        return memory.internLabel(name, value);
    }

    /** Consumes an {@code Exemplar} message, and checks that it is well-formed and has UTF-8 labels. */
    void checkExemplar() throws WireFormatException, MalformedPushException {
        int outerEnd = reader.enterDelimited();
        for (int tag = reader.nextTag(); tag != 0; tag = reader.nextTag()) {
            switch (tag) {
                case EXEMPLAR_LABEL -> read();
                case EXEMPLAR_TIMESTAMP -> reader.skipMessage(StoredMessage.TIMESTAMP);
                default -> reader.skipField(tag, StoredMessage.EXEMPLAR);
            }
        }
        reader.leaveDelimited(outerEnd);
    }

    private String readString(String errorPrefix) throws WireFormatException, MalformedPushException {
        String text = reader.readString();
        if (text == null) {
            throw new MalformedPushException(Reason.of(
                    "%s%s of metric %s",
                    Reason.ofPublic(errorPrefix), reader.quoteLastString(), GoQuote.quote(metricName)));
        }
        return text;
    }
}

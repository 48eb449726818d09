package dev.quorumgate.metrics.parse.protobuf;

import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.ParserMemory;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.model.PushedMetric;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Parses a push of length-delimited {@code io.prometheus.client.MetricFamily} messages. Strings and numbers are
 * validated as in the text format, whereas the Pushgateway accepts anything and then serves output that scrapers cannot
 * read. As in the Pushgateway, a name may be any UTF-8 string even without {@code --push.enable-utf8-names}, and
 * scrapes escape it.
 *
 * <p>Metric values are validated and copied byte for byte, without creating message objects. This preserves unknown
 * fields, and limits the memory for a hostile body to a small multiple of its size.
 *
 * <p>The messages are proto2, so a missing field differs from zero. The type defaults to counter.
 */
public final class ProtobufParser {
    private static final int NAME = (1 << 3) | 2;
    private static final int HELP = (2 << 3) | 2;
    private static final int TYPE = 3 << 3;
    private static final int METRIC = (4 << 3) | 2;
    private static final int UNIT = (5 << 3) | 2;

    private final byte[] body;
    private final WireReader reader;
    private final ParserMemory memory;

    /** The current family's name for error messages, or empty until the name has been parsed. */
    private String family = "";

    private int metric;

    private ProtobufParser(byte[] body, int length, ParserMemory memory) {
        this.memory = memory;
        this.body = body;
        this.reader = new WireReader(body, length);
    }

    /**
     * Parses a delimited protobuf body.
     *
     * @param length the number of valid bytes in {@code body}
     * @return the families, including those without metrics; if a name is repeated, the last family wins
     * @throws MalformedPushException at the first error
     */
    public static List<PushedFamily> parse(byte[] body, int length, ParserMemory memory) throws MalformedPushException {
        return new ProtobufParser(body, length, memory).parse();
    }

    private List<PushedFamily> parse() throws MalformedPushException {
        Map<String, PushedFamily> families = new LinkedHashMap<>();
        for (int message = 1; reader.hasMore(); message++) {
            memory.countItem();
            int outerEnd = enterMessage(message);
            family = "";
            metric = 0;
            try {
                PushedFamily read = parseFamily();
                families.put(read.name(), read);
            } catch (WireFormatException e) {
                throw new MalformedPushException("proto: cannot parse invalid wire-format data", place(message));
            } catch (MalformedPushException e) {
                throw e.with(place(message));
            }
            reader.leave(outerEnd);
        }
        return List.copyOf(families.values());
    }

    private int enterMessage(int message) throws MalformedPushException {
        int start = reader.position();
        try {
            return reader.enter();
        } catch (WireFormatException e) {
            throw new MalformedPushException(
                    "unexpected EOF",
                    "message " + message + " at byte " + start + " ends after the body; "
                            + "each MetricFamily must be preceded by its length, as a varint");
        }
    }

    /**
     * Describes the parser's position for an error message, such as {@code message 2 ("m"), metric 5, before byte 123
     * of the decoded body}.
     */
    private String place(int message) {
        return "message " + message + (family.isEmpty() ? "" : " (" + GoQuote.quote(family) + ")")
                + (metric == 0 ? "" : ", metric " + metric) + ", before byte " + reader.position()
                + " of the decoded body";
    }

    private PushedFamily parseFamily() throws WireFormatException, MalformedPushException {
        int start = reader.position();
        FamilyMetadata metadata = parseMetadata();
        // Metrics are parsed in a second pass: their required fields depend on the type, and fields may be in any
        // order.
        reader.returnTo(start);
        family = metadata.name();
        MetricMessage message = new MetricMessage(body, reader, metadata, memory);
        List<PushedMetric> metrics = new ArrayList<>(1);
        for (int tag = reader.nextTag(); tag != 0; tag = reader.nextTag()) {
            if (tag == METRIC) {
                metric++;
                memory.countItem();
                metrics.add(message.read());
            } else {
                reader.skip(tag);
            }
        }
        return new PushedFamily(metadata, Collections.unmodifiableList(metrics));
    }

    private FamilyMetadata parseMetadata() throws WireFormatException, MalformedPushException {
        String name = "";
        Optional<String> help = Optional.empty();
        Optional<String> unit = Optional.empty();
        int type = MetricType.COUNTER.number();
        for (int tag = reader.nextTag(); tag != 0; tag = reader.nextTag()) {
            switch (tag) {
                case NAME -> name = readName();
                case HELP -> help = Optional.of(readText("help text", name));
                case UNIT -> unit = Optional.of(readText("unit", name));
                case TYPE -> type = (int) reader.readVarint();
                default -> reader.skip(tag);
            }
        }
        if (name.isEmpty()) {
            throw new MalformedPushException("invalid metric name " + GoQuote.quote(name));
        }
        return new FamilyMetadata(name, typeOf(type, name), help, unit);
    }

    private String readName() throws WireFormatException, MalformedPushException {
        String name = reader.readText();
        if (name == null) {
            throw new MalformedPushException("invalid metric name " + reader.quotedText());
        }
        return name;
    }

    private String readText(String what, String metric) throws WireFormatException, MalformedPushException {
        String text = reader.readText();
        if (text == null) {
            throw new MalformedPushException(
                    what + " of metric " + GoQuote.quote(metric) + " is not UTF-8: " + reader.quotedText());
        }
        return text;
    }

    private static MetricType typeOf(int number, String name) throws MalformedPushException {
        Optional<MetricType> type = MetricType.ofNumber(number);
        if (type.isEmpty()) {
            throw new MalformedPushException("unknown metric type " + number + " of metric " + GoQuote.quote(name));
        }
        return type.get();
    }
}

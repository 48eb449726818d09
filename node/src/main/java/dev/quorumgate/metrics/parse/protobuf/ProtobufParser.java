package dev.quorumgate.metrics.parse.protobuf;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.ParserMemory;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.metrics.write.StoredDistribution;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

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
    private String familyName = "";

    private int metricNumber;

    private ProtobufParser(byte[] body, int length, ParserMemory memory) {
        this.memory = memory;
        this.body = body;
        this.reader = new WireReader(body, length);
    }

    /**
     * Parses a delimited protobuf body.
     *
     * @param length the number of valid bytes in {@code body}
     * @return the families, including those without metrics; see {@link #resolveRepeatedName} for repeated names
     * @throws MalformedPushException at the first error
     */
    public static List<PushedFamily> parse(byte[] body, int length, ParserMemory memory) throws MalformedPushException {
        return new ProtobufParser(body, length, memory).parse();
    }

    private List<PushedFamily> parse() throws MalformedPushException {
        Map<String, PushedFamily> families = new LinkedHashMap<>();
        for (int messageNumber = 1; reader.hasRemaining(); messageNumber++) {
            memory.chargeLineOrMessage();
            int outerEnd = enterMessage(messageNumber);
            familyName = "";
            metricNumber = 0;
            try {
                PushedFamily parsedFamily = parseFamily();
                families.merge(parsedFamily.name(), parsedFamily, ProtobufParser::resolveRepeatedName);
            } catch (WireFormatException e) {
                throw new MalformedPushException(
                        Reason.of("proto: cannot parse invalid wire-format data"), describePosition(messageNumber));
            } catch (MalformedPushException e) {
                throw e.withDetail(describePosition(messageNumber));
            }
            reader.leaveDelimited(outerEnd);
        }
        return List.copyOf(families.values());
    }

    /**
     * Keeps the later family, as the Pushgateway does. The exception is a family that a scrape has split into classic
     * and native histograms, so that pushing a scrape loses nothing.
     */
    private static PushedFamily resolveRepeatedName(PushedFamily earlier, PushedFamily later) {
        boolean isSplit = earlier.metadata().equals(later.metadata())
                && later.type().hasBuckets()
                && !later.metrics().isEmpty()
                && earlier.metrics().stream().noneMatch(ProtobufParser::isNative)
                && later.metrics().stream().allMatch(ProtobufParser::isNative);
        return isSplit
                ? new PushedFamily(
                        later.metadata(),
                        Stream.concat(earlier.metrics().stream(), later.metrics().stream())
                                .toList())
                : later;
    }

    private static boolean isNative(PushedMetric metric) {
        byte[] value = metric.value();
        return StoredDistribution.isScrapedAsNative(value, 0, value.length);
    }

    private int enterMessage(int messageNumber) throws MalformedPushException {
        int start = reader.position();
        try {
            return reader.enterDelimited();
        } catch (WireFormatException e) {
            throw new MalformedPushException(
                    Reason.of("unexpected EOF"),
                    Reason.of(
                            "message %s at byte %s ends after the body; each MetricFamily must be preceded by its length, as a varint",
                            messageNumber, start));
        }
    }

    /**
     * Describes the parser's position for an error message, such as {@code messageNumber 2 ("m"), metric 5, before byte
     * 123 of the decoded body}.
     */
    private Reason describePosition(int messageNumber) {
        return Reason.of(
                "message %s%s%s, before byte %s of the decoded body",
                messageNumber,
                Reason.ofInput(familyName.isEmpty() ? "" : " (" + GoQuote.quote(familyName) + ")", ""),
                metricNumber == 0 ? Reason.NONE : Reason.of(", metric %s", metricNumber),
                reader.position());
    }

    private PushedFamily parseFamily() throws WireFormatException, MalformedPushException {
        int start = reader.position();
        FamilyMetadata metadata = parseMetadata();
        // Metrics are parsed in a second pass: their required fields depend on the type, and fields may be in any
        // order.
        reader.rewindTo(start);
        familyName = metadata.name();
        MetricMessageReader metricReader = new MetricMessageReader(body, reader, metadata, memory);
        List<PushedMetric> metrics = new ArrayList<>(1);
        for (int tag = reader.nextTag(); tag != 0; tag = reader.nextTag()) {
            if (tag == METRIC) {
                metricNumber++;
                memory.chargeLineOrMessage();
                int metricStart = reader.position() - 1; // includes the tag
                metrics.add(metricReader.read());
                memory.chargeSeries(reader.position() - metricStart);
            } else {
                reader.skipField(tag);
            }
        }
        memory.chargeFamily(reader.position() - start);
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
                case HELP -> help = Optional.of(readString("help text", name));
                case UNIT -> unit = Optional.of(readString("unit", name));
                case TYPE -> type = (int) reader.readVarint();
                default -> reader.skipField(tag);
            }
        }
        if (name.isEmpty()) {
            throw new MalformedPushException(Reason.of("invalid metric name %s", GoQuote.quote(name)));
        }
        return new FamilyMetadata(name, toMetricType(type, name), help, unit);
    }

    private String readName() throws WireFormatException, MalformedPushException {
        String name = reader.readString();
        if (name == null) {
            throw new MalformedPushException(Reason.of("invalid metric name %s", reader.quoteLastString()));
        }
        return name;
    }

    private String readString(String fieldName, String metricName) throws WireFormatException, MalformedPushException {
        String text = reader.readString();
        if (text == null) {
            throw new MalformedPushException(Reason.of(
                    "%s of metric %s is not UTF-8: %s",
                    Reason.ofPublic(fieldName), GoQuote.quote(metricName), reader.quoteLastString()));
        }
        return text;
    }

    private static MetricType toMetricType(int number, String name) throws MalformedPushException {
        Optional<MetricType> type = MetricType.ofNumber(number);
        if (type.isEmpty()) {
            throw new MalformedPushException(
                    Reason.of("unknown metric type %s of metric %s", number, GoQuote.quote(name)));
        }
        return type.get();
    }
}

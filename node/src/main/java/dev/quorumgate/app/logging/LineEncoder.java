package dev.quorumgate.app.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.slf4j.event.KeyValuePair;

/**
 * Encodes each log event as one line, with the Pushgateway's keys ({@code ts}, {@code level}, {@code caller},
 * {@code msg}) followed by the event's key-value pairs.
 */
final class LineEncoder extends EncoderBase<ILoggingEvent> {
    private static final byte[] NO_BYTES = {};
    private static final DateTimeFormatter TIMESTAMP_FORMAT = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /**
     * The maximum length of a logged value. Some values come from clients, and a request path can be a megabyte long.
     */
    private static final int VALUE_MAX = 4096;

    private final LineFormat format;

    LineEncoder(LineFormat format) {
        this.format = format;
    }

    @Override
    public byte[] headerBytes() {
        return NO_BYTES;
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
        StringBuilder line = new StringBuilder(256);
        format.beginLine(line);
        format.appendField(line, "ts", TIMESTAMP_FORMAT.format(Instant.ofEpochMilli(event.getTimeStamp())));
        format.appendField(line, "level", event.getLevel().toString().toLowerCase(Locale.ROOT));
        format.appendField(line, "caller", simpleLoggerName(event.getLoggerName()));
        format.appendField(line, "msg", truncate(event.getFormattedMessage()));
        if (event.getKeyValuePairs() != null) {
            for (KeyValuePair pair : event.getKeyValuePairs()) {
                if (pair.value instanceof Number number && Double.isFinite(number.doubleValue())) {
                    format.appendField(line, pair.key, number);
                } else {
                    format.appendField(line, pair.key, truncate(String.valueOf(pair.value)));
                }
            }
        }
        if (event.getThrowableProxy() != null) {
            format.appendField(line, "stack", ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
        format.endLine(line);
        return line.toString().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public byte[] footerBytes() {
        return NO_BYTES;
    }

    private static String truncate(String value) {
        return value.length() <= VALUE_MAX
                ? value
                : value.substring(0, VALUE_MAX) + "... (" + value.length() + " characters)";
    }

    private static String simpleLoggerName(String logger) {
        return logger.substring(logger.lastIndexOf('.') + 1);
    }
}

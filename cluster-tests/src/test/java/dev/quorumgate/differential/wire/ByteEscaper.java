package dev.quorumgate.differential.wire;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;

/** Renders bytes as printable ASCII, using the escapes {@code \n}, {@code \\}, and {@code \x00} to {@code \xff}. */
final class ByteEscaper {
    private static final int FIRST_PRINTABLE = 0x20;
    private static final int LAST_PRINTABLE = 0x7e;

    private ByteEscaper() {}

    static String escape(ByteString bytes) {
        return escape(bytes.toString(StandardCharsets.ISO_8859_1));
    }

    /** Escapes a string in which each character represents one byte. */
    static String escape(String bytes) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < bytes.length(); i++) {
            char next = bytes.charAt(i);
            if (next == '\n') {
                text.append("\\n");
            } else if (next == '\\') {
                text.append("\\\\");
            } else if (next < FIRST_PRINTABLE || next > LAST_PRINTABLE) {
                text.append(String.format("\\x%02x", (int) next));
            } else {
                text.append(next);
            }
        }
        return text.toString();
    }
}

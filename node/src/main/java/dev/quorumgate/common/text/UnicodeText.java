package dev.quorumgate.common.text;

import java.io.ByteArrayInputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import org.yaml.snakeyaml.reader.UnicodeReader;

/**
 * Decodes text as UTF-8, or as the encoding that its byte order mark names. Windows programs prepend such a mark, and
 * {@code >} in PowerShell writes UTF-16.
 */
public final class UnicodeText {
    private UnicodeText() {}

    /**
     * Decodes a file's contents, without the byte order mark.
     *
     * @throws CharacterCodingException if the contents are not valid in their encoding
     * @throws CharConversionException if the contents look like UTF-16 without a byte order mark
     */
    public static String decode(byte[] file) throws IOException {
        // The zero bytes of UTF-16 are valid UTF-8, and would cause confusing errors later.
        if (file.length >= 2 && (file[0] == 0 || file[1] == 0)) {
            throw new CharConversionException("it looks like UTF-16 without a byte order mark; save it as UTF-8");
        }
        try (Reader reader = new UnicodeReader(new ByteArrayInputStream(file))) {
            StringWriter text = new StringWriter();
            reader.transferTo(text);
            return text.toString();
        }
    }
}

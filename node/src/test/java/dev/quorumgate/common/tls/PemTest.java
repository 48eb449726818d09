package dev.quorumgate.common.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.http.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class PemTest {
    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", " ", ""})
    void readsPkcs1KeyWithAnyLineEnding(String lineEnding) throws Exception {
        assertThat(Pem.parsePrivateKey(readKey("pkcs1").replace("\n", lineEnding)))
                .isEqualTo(Pem.parsePrivateKey(readKey("rsa")));
    }

    @Test
    void rejectsEcKeyWithExplicitCurveParameters() {
        assertThatThrownBy(() -> Pem.parsePrivateKey(readKey("explicit")))
                .hasMessageContaining("does not name its curve");
    }

    @ParameterizedTest
    @CsvSource({"pkcs1, RSA PRIVATE KEY", "sec1, EC PRIVATE KEY"})
    void rejectsTruncatedKey(String name, String type) throws Exception {
        String begin = "-----BEGIN " + type + "-----";
        String end = "-----END " + type + "-----";
        String text = readKey(name);
        byte[] der =
                Base64.getMimeDecoder().decode(text.substring(text.indexOf(begin) + begin.length(), text.indexOf(end)));

        for (int length = 0; length < der.length; length++) {
            String truncated = begin + Base64.getEncoder().encodeToString(Arrays.copyOf(der, length)) + end;
            assertThatThrownBy(() -> Pem.parsePrivateKey(truncated))
                    .isInstanceOf(InvalidPemException.class)
                    .hasMessage("contains a damaged " + type);
        }
    }

    private static String readKey(String name) throws IOException {
        return Files.readString(TestCertificates.key(name));
    }
}

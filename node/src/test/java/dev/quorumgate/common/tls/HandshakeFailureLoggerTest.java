package dev.quorumgate.common.tls;

import static org.assertj.core.api.Assertions.assertThat;

import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HandshakeFailureLoggerTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            error:10000070:SSL routines:OPENSSL_internal:BAD_PACKET_LENGTH | may not trust our certificate
            error:100000f0:SSL routines:OPENSSL_internal:UNSUPPORTED_PROTOCOL | TLS failed: unsupported protocol
            """)
    void describesErrorsOfBoringSslInWords(String message, String expected) {
        assertThat(HandshakeFailureLogger.describeTlsFailure(new SSLHandshakeException(message))
                        .orElseThrow())
                .endsWith(expected);
    }
}

package dev.quorumgate.http.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.quorumgate.gateway.push.MultiPushItem;
import dev.quorumgate.state.select.InvalidParameterException;
import java.io.ByteArrayInputStream;
import java.util.List;

/**
 * Goal: any byte sequence sent as a multi-push request is either rejected with a short message, or parsed into pushes
 * within the limits.
 *
 * <p>Method: fuzzing, as in {@code BodiesFuzzTest}.
 */
class PushRequestFuzzTest {
    private static final int BYTES_MAX = 1 << 16;
    private static final int MESSAGE_LENGTH_MAX = 1000;

    @FuzzTest(maxDuration = "5m")
    void request(byte[] body) {
        try {
            List<MultiPushItem> pushes = PushRequest.parse(new ByteArrayInputStream(body), BYTES_MAX);

            assertThat(pushes).isNotEmpty();
            assertThat(pushes).allSatisfy(push -> assertThat(push.body()).isNotNull());
        } catch (InvalidParameterException e) {
            assertThat(e.getMessage()).isNotEmpty().hasSizeLessThan(MESSAGE_LENGTH_MAX);
            assertThat(e.parameter()).isNotEmpty().hasSizeLessThan(MESSAGE_LENGTH_MAX);
        }
    }
}

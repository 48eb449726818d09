package dev.quorumgate.http.webconfig;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Verifies password hashes of the form {@code $sha256$SALT$DIGEST}, where the digest covers the salt followed by the
 * password. The Helm chart uses this form, because Helm's bcrypt produces a different hash on every run.
 */
public final class SaltedSha256 {
    private static final Pattern HASH_PATTERN = Pattern.compile("\\$sha256\\$([0-9a-f]{16,64})\\$([0-9a-f]{64})");

    private SaltedSha256() {}

    public static boolean isValidHash(String hash) {
        return HASH_PATTERN.matcher(hash).matches();
    }

    public static boolean matches(byte[] password, String hash) {
        Matcher matcher = HASH_PATTERN.matcher(hash);
        if (!matcher.matches()) {
            return false;
        }
        HashCode digest = Hashing.sha256()
                .hashBytes(Bytes.concat(matcher.group(1).getBytes(StandardCharsets.US_ASCII), password));
        return MessageDigest.isEqual(digest.asBytes(), HexFormat.of().parseHex(matcher.group(2)));
    }
}

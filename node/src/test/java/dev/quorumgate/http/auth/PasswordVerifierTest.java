package dev.quorumgate.http.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.http.webconfig.Secret;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Verifies that password checks are cheap for legitimate users, and that password guessing has a bounded cost. */
class PasswordVerifierTest {
    private static final String HASH = "$2y$07$" + "a".repeat(53);
    private static final Map<String, List<Secret>> USERS = Map.of("alice", List.of(new Secret(HASH)));

    private final List<String> comparedHashes = new CopyOnWriteArrayList<>();
    private volatile CountDownLatch hashLatch = new CountDownLatch(0);

    private final PasswordVerifier verifier = new PasswordVerifier(this::matches, 1);

    private boolean matches(byte[] password, String hash) {
        try {
            hashLatch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        comparedHashes.add(hash);
        return new String(password, StandardCharsets.UTF_8).equals("right");
    }

    @Test
    void cachesResultsOfCorrectAndWrongPasswords() throws Exception {
        for (int i = 0; i < 3; i++) {
            assertThat(check("alice", "right").get()).isEqualTo(PasswordVerifier.Result.RIGHT);
            assertThat(check("alice", "wrong").get()).isEqualTo(PasswordVerifier.Result.WRONG);
        }

        assertThat(comparedHashes).containsExactly(HASH, HASH);
    }

    @Test
    void rejectsUnknownUserAtSameBcryptCost() throws Exception {
        assertThat(check("nobody", "right").get()).isEqualTo(PasswordVerifier.Result.WRONG);

        assertThat(comparedHashes)
                .singleElement()
                .asString()
                .startsWith("$2y$07$")
                .hasSize(60);
    }

    @Test
    void wrongGuessTakesAsLongForEveryNameDuringRotation() throws Exception {
        Map<String, List<Secret>> users =
                Map.of("alice", List.of(new Secret(HASH)), "bob", List.of(new Secret(HASH), new Secret(HASH)));
        for (String name : List.of("alice", "bob", "unknown")) {
            comparedHashes.clear();
            assertThat(verifier.verify(users, credentials(name, "wrong"), "").get())
                    .isEqualTo(PasswordVerifier.Result.WRONG);
            assertThat(comparedHashes).as(name).hasSize(2);
        }
    }

    @Test
    void rechecksPasswordWhenHashChanges() throws Exception {
        assertThat(check("alice", "right").get()).isEqualTo(PasswordVerifier.Result.RIGHT);
        String newHash = "$2y$07$" + "b".repeat(53);

        verifier.verify(Map.of("alice", List.of(new Secret(newHash))), credentials("alice", "right"), "10.0.0.1")
                .get();

        assertThat(comparedHashes).containsExactly(HASH, newHash);
    }

    @Test
    void coalescesConcurrentIdenticalChecks() throws Exception {
        hashLatch = new CountDownLatch(1);
        List<CompletableFuture<PasswordVerifier.Result>> results = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            results.add(check("alice", "right"));
        }
        hashLatch.countDown();

        for (CompletableFuture<PasswordVerifier.Result> result : results) {
            assertThat(result.get()).isEqualTo(PasswordVerifier.Result.RIGHT);
        }
        assertThat(comparedHashes).hasSize(1);
    }

    @Test
    void guessesDoNotLockOutCorrectPassword() throws Exception {
        hashLatch = new CountDownLatch(1);
        List<CompletableFuture<PasswordVerifier.Result>> guesses = IntStream.range(0, 300)
                .mapToObj(i -> check("alice", "guess " + i))
                .toList();
        assertThat(guesses.get(299).get()).isEqualTo(PasswordVerifier.Result.TOO_MANY);
        CompletableFuture<PasswordVerifier.Result> validCheck =
                verifier.verify(USERS, credentials("alice", "right"), "10.0.0.2");
        CompletableFuture<Integer> checksUntilThen = validCheck.thenApply(any -> comparedHashes.size());

        hashLatch.countDown();

        await().until(() -> guesses.stream().allMatch(CompletableFuture::isDone));
        assertThat(validCheck.get()).isEqualTo(PasswordVerifier.Result.RIGHT);
        assertThat(checksUntilThen.get()).isEqualTo(2);
        hashLatch = new CountDownLatch(1);
        assertThat(check("alice", "right")).isCompletedWithValue(PasswordVerifier.Result.RIGHT);
    }

    @Test
    void prioritizesKnownUsersOverUnknownUsers() throws Exception {
        hashLatch = new CountDownLatch(1);
        List<CompletableFuture<PasswordVerifier.Result>> guesses = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            guesses.add(check("nobody " + i, "guess"));
        }
        CompletableFuture<PasswordVerifier.Result> alice = check("alice", "right");
        hashLatch.countDown();

        assertThat(alice.get()).isEqualTo(PasswordVerifier.Result.RIGHT);
        for (CompletableFuture<PasswordVerifier.Result> guess : guesses) {
            assertThat(guess.get()).isEqualTo(PasswordVerifier.Result.WRONG);
        }
        assertThat(comparedHashes.indexOf(HASH))
                .as("alice among those compared")
                .isLessThanOrEqualTo(1);
        assertThat(comparedHashes).hasSizeLessThan(100);
    }

    @Test
    void guessesForOneUserDoNotLockOutOtherUsers() throws Exception {
        Map<String, List<Secret>> users =
                Map.of("alice", List.of(new Secret(HASH)), "bob", List.of(new Secret("$2y$07$" + "b".repeat(53))));
        hashLatch = new CountDownLatch(1);
        List<CompletableFuture<PasswordVerifier.Result>> guesses = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            guesses.add(verifier.verify(users, credentials("alice", "guess " + i), "10.0.0.1"));
        }
        CompletableFuture<PasswordVerifier.Result> bob =
                verifier.verify(users, credentials("bob", "right"), "10.0.0.1");
        hashLatch.countDown();

        assertThat(bob.get()).isEqualTo(PasswordVerifier.Result.RIGHT);
        assertThat(guesses)
                .allMatch(guess -> guess.getNow(PasswordVerifier.Result.WRONG) != PasswordVerifier.Result.RIGHT);
    }

    /** Unknown users must not share a cached result, because a fast rejection would reveal which users do not exist. */
    @Test
    void checksSameGuessSeparatelyForEachUnknownUser() throws Exception {
        check("bob", "guess").get();
        check("eve", "guess").get();

        assertThat(comparedHashes).hasSize(2);
    }

    @Test
    void wrongGuessesDoNotEvictCachedValidPassword() throws Exception {
        check("alice", "right").get();
        for (int i = 0; i < 1100; i++) {
            check("alice", "guess " + i).get();
        }
        comparedHashes.clear();

        check("alice", "right").get();
        assertThat(comparedHashes).isEmpty();
        check("alice", "guess 0").get();
        assertThat(comparedHashes).hasSize(1);
    }

    @Test
    void verifiesSaltedSha256HashesFromHelmChart() throws Exception {
        Map<String, List<Secret>> users = Map.of(
                "alice",
                List.of(new Secret(
                        "$sha256$0123456789abcdef$e9eee5c51ad6fe0bf06b792c1c2181bad8c087b2b5ec9dc15564702e68d40b41")));
        try (PasswordVerifier realVerifier = new PasswordVerifier()) {
            assertThat(realVerifier
                            .verify(users, credentials("alice", "right"), "")
                            .get())
                    .isEqualTo(PasswordVerifier.Result.RIGHT);
            assertThat(realVerifier
                            .verify(users, credentials("alice", "wrong"), "")
                            .get())
                    .isEqualTo(PasswordVerifier.Result.WRONG);
        }

        verifier.verify(users, credentials("bob", "right"), "").get();
        assertThat(comparedHashes).singleElement().asString().startsWith("$2y$10$");
    }

    private CompletableFuture<PasswordVerifier.Result> check(String user, String password) {
        return verifier.verify(USERS, credentials(user, password), "10.0.0.1");
    }

    private static BasicCredentials credentials(String user, String password) {
        byte[] userAndPassword = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return BasicCredentials.parse("Basic " + Base64.getEncoder().encodeToString(userAndPassword))
                .orElseThrow();
    }
}

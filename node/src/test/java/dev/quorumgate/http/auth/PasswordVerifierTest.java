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
    private static final Map<String, Secret> USERS = Map.of("alice", new Secret(HASH));

    private final List<String> compared = new CopyOnWriteArrayList<>();
    private volatile CountDownLatch slow = new CountDownLatch(0);

    private final PasswordVerifier passwords = new PasswordVerifier(this::matches, 1);

    private boolean matches(byte[] password, String hash) {
        try {
            slow.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        compared.add(hash);
        return new String(password, StandardCharsets.UTF_8).equals("right");
    }

    @Test
    void checksAPasswordOncePerResult() throws Exception {
        for (int i = 0; i < 3; i++) {
            assertThat(check("alice", "right").get()).isEqualTo(PasswordVerifier.Verdict.RIGHT);
            assertThat(check("alice", "wrong").get()).isEqualTo(PasswordVerifier.Verdict.WRONG);
        }

        assertThat(compared).containsExactly(HASH, HASH);
    }

    @Test
    void unknownUsersCostTheSameAndAreRefused() throws Exception {
        assertThat(check("nobody", "right").get()).isEqualTo(PasswordVerifier.Verdict.WRONG);

        assertThat(compared).singleElement().asString().startsWith("$2y$07$").hasSize(60);
    }

    @Test
    void checksThePasswordAgainWhenTheHashChanges() throws Exception {
        assertThat(check("alice", "right").get()).isEqualTo(PasswordVerifier.Verdict.RIGHT);
        String other = "$2y$07$" + "b".repeat(53);

        passwords
                .check(Map.of("alice", new Secret(other)), credentials("alice", "right"), "10.0.0.1")
                .get();

        assertThat(compared).containsExactly(HASH, other);
    }

    @Test
    void sharesTheAnswerOfEqualQueries() throws Exception {
        slow = new CountDownLatch(1);
        List<CompletableFuture<PasswordVerifier.Verdict>> verdicts = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            verdicts.add(check("alice", "right"));
        }
        slow.countDown();

        for (CompletableFuture<PasswordVerifier.Verdict> verdict : verdicts) {
            assertThat(verdict.get()).isEqualTo(PasswordVerifier.Verdict.RIGHT);
        }
        assertThat(compared).hasSize(1);
    }

    @Test
    void guessesDoNotLockOutTheRightPassword() throws Exception {
        slow = new CountDownLatch(1);
        List<CompletableFuture<PasswordVerifier.Verdict>> guesses = IntStream.range(0, 300)
                .mapToObj(i -> check("alice", "guess " + i))
                .toList();
        assertThat(guesses.get(299).get()).isEqualTo(PasswordVerifier.Verdict.TOO_MANY);
        CompletableFuture<PasswordVerifier.Verdict> right =
                passwords.check(USERS, credentials("alice", "right"), "10.0.0.2");
        CompletableFuture<Integer> checksUntilThen = right.thenApply(any -> compared.size());

        slow.countDown();

        await().until(() -> guesses.stream().allMatch(CompletableFuture::isDone));
        assertThat(right.get()).isEqualTo(PasswordVerifier.Verdict.RIGHT);
        assertThat(checksUntilThen.get()).isEqualTo(2);
        slow = new CountDownLatch(1);
        assertThat(check("alice", "right")).isCompletedWithValue(PasswordVerifier.Verdict.RIGHT);
    }

    @Test
    void checksKnownUsersBeforeUnknownOnes() throws Exception {
        slow = new CountDownLatch(1);
        List<CompletableFuture<PasswordVerifier.Verdict>> guesses = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            guesses.add(check("nobody " + i, "guess"));
        }
        CompletableFuture<PasswordVerifier.Verdict> alice = check("alice", "right");
        slow.countDown();

        assertThat(alice.get()).isEqualTo(PasswordVerifier.Verdict.RIGHT);
        for (CompletableFuture<PasswordVerifier.Verdict> guess : guesses) {
            assertThat(guess.get()).isEqualTo(PasswordVerifier.Verdict.WRONG);
        }
        assertThat(compared.indexOf(HASH)).as("alice among those compared").isLessThanOrEqualTo(1);
        assertThat(compared).hasSizeLessThan(100);
    }

    @Test
    void guessesForOneUserDoNotDelayAnother() throws Exception {
        Map<String, Secret> users = Map.of("alice", new Secret(HASH), "bob", new Secret("$2y$07$" + "b".repeat(53)));
        slow = new CountDownLatch(1);
        List<CompletableFuture<PasswordVerifier.Verdict>> guesses = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            guesses.add(passwords.check(users, credentials("alice", "guess " + i), "10.0.0.1"));
        }
        CompletableFuture<PasswordVerifier.Verdict> bob =
                passwords.check(users, credentials("bob", "right"), "10.0.0.1");
        slow.countDown();

        assertThat(bob.get()).isEqualTo(PasswordVerifier.Verdict.RIGHT);
        assertThat(guesses)
                .allMatch(guess -> guess.getNow(PasswordVerifier.Verdict.WRONG) != PasswordVerifier.Verdict.RIGHT);
    }

    /** Unknown users must not share a cached result, because a fast rejection would reveal which users do not exist. */
    @Test
    void checksTheSameGuessForEachUnknownUser() throws Exception {
        check("bob", "guess").get();
        check("eve", "guess").get();

        assertThat(compared).hasSize(2);
    }

    @Test
    void wrongGuessesEvictOnlyEachOtherFromTheCache() throws Exception {
        check("alice", "right").get();
        for (int i = 0; i < 1100; i++) {
            check("alice", "guess " + i).get();
        }
        compared.clear();

        check("alice", "right").get();
        assertThat(compared).isEmpty();
        check("alice", "guess 0").get();
        assertThat(compared).hasSize(1);
    }

    @Test
    void verifiesTheSaltedHashesOfTheHelmChart() throws Exception {
        Map<String, Secret> users = Map.of(
                "alice",
                new Secret(
                        "$sha256$0123456789abcdef$e9eee5c51ad6fe0bf06b792c1c2181bad8c087b2b5ec9dc15564702e68d40b41"));
        try (PasswordVerifier real = new PasswordVerifier()) {
            assertThat(real.check(users, credentials("alice", "right"), "").get())
                    .isEqualTo(PasswordVerifier.Verdict.RIGHT);
            assertThat(real.check(users, credentials("alice", "wrong"), "").get())
                    .isEqualTo(PasswordVerifier.Verdict.WRONG);
        }

        passwords.check(users, credentials("bob", "right"), "").get();
        assertThat(compared).singleElement().asString().startsWith("$2y$10$");
    }

    private CompletableFuture<PasswordVerifier.Verdict> check(String user, String password) {
        return passwords.check(USERS, credentials(user, password), "10.0.0.1");
    }

    private static BasicCredentials credentials(String user, String password) {
        byte[] both = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return BasicCredentials.of("Basic " + Base64.getEncoder().encodeToString(both))
                .orElseThrow();
    }
}

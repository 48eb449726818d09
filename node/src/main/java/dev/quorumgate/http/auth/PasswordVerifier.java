package dev.quorumgate.http.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.http.webconfig.SaltedSha256;
import dev.quorumgate.http.webconfig.Secret;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Verifies passwords against bcrypt hashes. By design, a verification takes about 50 ms of CPU time, so only some of
 * the cores are used, identical concurrent requests share one verification, and results are cached. Thread-safe.
 *
 * <p>Password guessing must not lock out legitimate users. Existing users are verified first. Each pair of user and
 * client address has its own queue, and the queues are served round-robin. Excess attempts for unknown users are
 * rejected without verification, after the delay that a verification would have taken.
 */
final class PasswordVerifier implements AutoCloseable {
    private static final int QUEUE_MAX = 256;
    private static final int QUEUE_OF_UNKNOWN_USERS_MAX = 16;

    /** The total number of pending verifications above which each queue of an existing user accepts only one. */
    private static final int WAITING_MAX = 2000;

    private static final int KEPT_MAX = 1000;

    /** The assumed duration of a password verification, until one has been measured. */
    private static final long FIRST_GUESS_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The name of the queue that all unknown users share. It cannot be a user name, because it contains a colon. */
    private static final String UNKNOWN_USERS = ":";

    private static final String MAC = "HmacSHA256";

    /** The dummy bcrypt digest for unknown users. The result of verifying against it is ignored. */
    private static final String UNKNOWN_USER_DIGEST = ".".repeat(53);

    enum Verdict {
        RIGHT,
        WRONG,
        /** The password was not verified, because too many attempts for the same user and client address are queued. */
        TOO_MANY
    }

    /** A queued password verification. Tasks for existing users run first, and otherwise in submission order. */
    private final class Waiting implements Runnable, Comparable<Waiting> {
        private final Question question;
        private final byte[] password;
        private final String hash;
        private final boolean isKnown;
        private final long number = asked.getAndIncrement();
        private final CompletableFuture<Verdict> verdict;

        Waiting(Question question, byte[] password, String hash, boolean isKnown, CompletableFuture<Verdict> verdict) {
            this.question = question;
            this.password = password;
            this.hash = hash;
            this.isKnown = isKnown;
            this.verdict = verdict;
        }

        @Override
        public int compareTo(Waiting other) {
            return isKnown == other.isKnown ? Long.compare(number, other.number) : isKnown ? -1 : 1;
        }

        @Override
        public void run() {
            try {
                long begin = System.nanoTime();
                boolean matches = comparing.matches(password, hash);
                lastNanos = System.nanoTime() - begin;
                Verdict result = matches && isKnown ? Verdict.RIGHT : Verdict.WRONG;
                keep(question, result);
                verdict.complete(result);
            } catch (RuntimeException | Error e) {
                verdict.completeExceptionally(e);
            }
        }
    }

    /** A keyed hash of the user name, password and stored hash, so that the caches hold no passwords. */
    private record Question(ByteBuffer hash) {}

    private final SecretKeySpec key;
    private final Comparing comparing;
    private final ThreadPoolExecutor threads;
    private final AtomicLong asked = new AtomicLong();
    private volatile long lastNanos = FIRST_GUESS_NANOS;
    private final ConcurrentHashMap<Question, CompletableFuture<Verdict>> underWay = new ConcurrentHashMap<>();
    /**
     * The pending verifications, by user and client address. Unknown users share the queue {@link #UNKNOWN_USERS}.
     * Guarded by {@code this}.
     */
    private final Map<String, Deque<Supplier<Waiting>>> queues = new HashMap<>();

    // Separate caches, so that wrong guesses cannot evict valid credentials.
    private final Map<Question, Verdict> right = kept();
    private final Map<Question, Verdict> wrong = kept();

    /** Tests whether a password matches a hash. Slow by design. */
    interface Comparing {
        boolean matches(byte[] password, String hash);
    }

    PasswordVerifier() {
        this(PasswordVerifier::matches, Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
    }

    PasswordVerifier(Comparing comparing, int atOnce) {
        this.comparing = comparing;
        byte[] random = new byte[32];
        new SecureRandom().nextBytes(random);
        key = new SecretKeySpec(random, MAC);
        threads = new ThreadPoolExecutor(atOnce, atOnce, 10, TimeUnit.SECONDS, new PriorityBlockingQueue<>(), task -> {
            Thread thread = new Thread(task, "passwords");
            thread.setDaemon(true);
            return thread;
        });
        threads.allowCoreThreadTimeOut(true);
    }

    private static boolean matches(byte[] password, String hash) {
        boolean isSha256 = SaltedSha256.isOne(hash);
        // Run bcrypt for SHA-256 hashes too, so that guessing is no faster and timing does not reveal which users
        // exist.
        String slow = isSha256 ? unknownUserHash(Map.of()) : hash;
        boolean isVerified = BCrypt.verifyer(
                        BCrypt.Version.VERSION_2A, LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A))
                .verify(password, slow.getBytes(StandardCharsets.ISO_8859_1))
                .verified;
        return isSha256 ? SaltedSha256.matches(password, hash) : isVerified;
    }

    /**
     * Verifies credentials asynchronously. The returned future is either already complete, or is completed on a
     * verifier or timer thread.
     *
     * @param hashes the password hashes, by user name
     */
    CompletableFuture<Verdict> check(Map<String, Secret> hashes, BasicCredentials credentials, String address) {
        Secret hash = hashes.get(credentials.user());
        boolean isKnown = hash != null;
        // Do the same work for unknown users, so that timing does not reveal which users exist.
        String compared = hash != null ? hash.text() : unknownUserHash(hashes);
        Question question = question(credentials, compared);
        Verdict known = kept(question);
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        CompletableFuture<Verdict> mine = new CompletableFuture<>();
        CompletableFuture<Verdict> others = underWay.putIfAbsent(question, mine);
        if (others != null) {
            return others;
        }
        Futures.whenDone(mine, (verdict, failure) -> underWay.remove(question));
        String queue = isKnown ? credentials.user() + ":" + address : UNKNOWN_USERS;
        if (enqueue(queue, () -> new Waiting(question, credentials.password(), compared, isKnown, mine))) {
            return mine;
        }
        return mine.completeOnTimeout(isKnown ? Verdict.TOO_MANY : Verdict.WRONG, lastNanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Adds a verification to the named queue, or returns false if the queue is full. Only the head of each queue is
     * submitted to the executor.
     */
    private synchronized boolean enqueue(String name, Supplier<Waiting> check) {
        Deque<Supplier<Waiting>> queue = queues.computeIfAbsent(name, any -> new ArrayDeque<>());
        int room = QUEUE_OF_UNKNOWN_USERS_MAX;
if (!name.equals(UNKNOWN_USERS)) {
room = underWay.size() > WAITING_MAX ? 1 : QUEUE_MAX;
}
        if (queue.size() >= room) {
            return false;
        }
        queue.add(check);
        if (queue.size() == 1) {
            startFirst(name, queue);
        }
        return true;
    }

    private void startFirst(String name, Deque<Supplier<Waiting>> queue) {
        Waiting first = queue.element().get();
        Futures.whenDone(first.verdict, (verdict, failure) -> advance(name, queue));
        threads.execute(first);
    }

    private synchronized void advance(String name, Deque<Supplier<Waiting>> queue) {
        queue.remove();
        if (queue.isEmpty() || threads.isShutdown()) {
            queues.remove(name);
        } else {
            startFirst(name, queue);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    private @Nullable Verdict kept(Question question) {
        synchronized (right) {
            Verdict verdict = right.get(question);
            if (verdict != null) {
                return verdict;
            }
        }
        synchronized (wrong) {
            return wrong.get(question);
        }
    }

    private void keep(Question question, Verdict verdict) {
        Map<Question, Verdict> kept = verdict == Verdict.RIGHT ? right : wrong;
        synchronized (kept) {
            kept.put(question, verdict);
        }
    }

    private Question question(BasicCredentials credentials, String hash) {
        try {
            Mac mac = Mac.getInstance(MAC);
            mac.init(key);
            byte[] user = credentials.user().getBytes(StandardCharsets.UTF_8);
            mac.update(ByteBuffer.allocate(4).putInt(user.length).array());
            mac.update(user);
            mac.update(hash.getBytes(StandardCharsets.ISO_8859_1));
            mac.update((byte) 0);
            mac.update(credentials.password());
            return new Question(ByteBuffer.wrap(mac.doFinal()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + MAC, e);
        }
    }

    /** Returns a dummy hash for unknown users, which takes as long to verify as the slowest configured bcrypt hash. */
    private static String unknownUserHash(Map<String, Secret> hashes) {
        return "$2y$"
                + hashes.values().stream()
                        .filter(hash -> !SaltedSha256.isOne(hash.text()))
                        .map(hash -> hash.text().substring(4, 6))
                        .max(String::compareTo)
                        .orElse("10")
                + "$" + UNKNOWN_USER_DIGEST;
    }

    private static Map<Question, Verdict> kept() {
        return new LinkedHashMap<>(16, 0.75f, true) {
            private static final long serialVersionUID = 1L;

            @Override
            protected boolean removeEldestEntry(Map.Entry<Question, Verdict> eldest) {
                return size() > KEPT_MAX;
            }
        };
    }
}

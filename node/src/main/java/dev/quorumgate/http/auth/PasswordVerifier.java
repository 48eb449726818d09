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
 * Checks passwords against bcrypt hashes. By design, a check takes about 50 ms of a core. So only some of the cores do it, equal checks
 * share their result, and results are cached. Thread-safe.
 *
 * <p>Guessing must not lock out users who know their password. Existing users are checked first. Each user has a queue for each client address,
 * and the queues take turns. Too many guesses at unknown users are refused without a check, after the time that a check would have taken.
 */
final class PasswordVerifier implements AutoCloseable {
    private static final int QUEUE_MAX = 256;
    private static final int QUEUE_OF_UNKNOWN_USERS_MAX = 16;

    /** Beyond this number of waiting passwords, each queue takes only one. */
    private static final int WAITING_MAX = 2000;

    private static final int KEPT_MAX = 1000;

    /** How long a check takes, until the first one was made. */
    private static final long FIRST_GUESS_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Not a possible user, since it has a colon. */
    private static final String UNKNOWN_USERS = ":";

    private static final String MAC = "HmacSHA256";

    /** The hash for unknown users; the result of the check is ignored. */
    private static final String UNKNOWN_USER_DIGEST = ".".repeat(53);

    enum Verdict {
        RIGHT,
        WRONG,
        /** Not checked: too many other passwords of this user and address are waiting. */
        TOO_MANY
    }

    /** A check that waits for its thread. */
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

    /** A user, password and hash, as a keyed hash, so that memory contains no passwords. */
    private record Question(ByteBuffer hash) {}

    private final SecretKeySpec key;
    private final Comparing comparing;
    private final ThreadPoolExecutor threads;
    private final AtomicLong asked = new AtomicLong();
    private volatile long lastNanos = FIRST_GUESS_NANOS;
    private final ConcurrentHashMap<Question, CompletableFuture<Verdict>> underWay = new ConcurrentHashMap<>();
    /** By user and address; unknown users share {@link #UNKNOWN_USERS}. Guarded by this instance. */
    private final Map<String, Deque<Supplier<Waiting>>> queues = new HashMap<>();

    // Two caches, so that wrong guesses do not displace right passwords.
    private final Map<Question, Verdict> right = kept();
    private final Map<Question, Verdict> wrong = kept();

    /** Whether a password matches a hash. Slow by design. */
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
        // That form takes the time of bcrypt as well, so that guessing is no faster, and does not reveal the users.
        String slow = isSha256 ? unknownUserHash(Map.of()) : hash;
        boolean isVerified = BCrypt.verifyer(
                        BCrypt.Version.VERSION_2A, LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A))
                .verify(password, slow.getBytes(StandardCharsets.ISO_8859_1))
                .verified;
        return isSha256 ? SaltedSha256.matches(password, hash) : isVerified;
    }

    /**
     * Checks credentials; the future is complete at once, or completed by a thread that checks.
     *
     * @param hashes by user
     */
    CompletableFuture<Verdict> check(Map<String, Secret> hashes, BasicCredentials credentials, String address) {
        Secret hash = hashes.get(credentials.user());
        boolean isKnown = hash != null;
        // The same work for unknown users: the time must not reveal which users exist.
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

    /** Returns false if the queue is full. Only the first check of a queue waits for a thread. */
    private synchronized boolean enqueue(String name, Supplier<Waiting> check) {
        Deque<Supplier<Waiting>> queue = queues.computeIfAbsent(name, any -> new ArrayDeque<>());
        int room =
                name.equals(UNKNOWN_USERS) ? QUEUE_OF_UNKNOWN_USERS_MAX : underWay.size() > WAITING_MAX ? 1 : QUEUE_MAX;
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

    /** A hash that takes as long to check as the slowest of the existing ones. */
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

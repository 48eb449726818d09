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
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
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
 *
 * <p>At most half of the cores check passwords. The cache key is a keyed hash of the user, the stored hash and the
 * password.
 *
 * <p>A client that sends many concurrent guesses can infer from the delay or the 503 that a user exists. Hiding this
 * would require rejecting that user's legitimate requests with 401.
 */
final class PasswordVerifier implements AutoCloseable {
    private static final int QUEUE_MAX = 256;
    private static final int UNKNOWN_USERS_QUEUE_MAX = 16;

    /** The total number of pending verifications above which each queue of an existing user accepts only one. */
    private static final int PENDING_MAX = 2000;

    private static final int CACHE_SIZE_MAX = 1000;

    /** The assumed duration of a password verification, until one has been measured. */
    private static final long INITIAL_DURATION_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The name of the queue that all unknown users share. It cannot be a user name, because it contains a colon. */
    private static final String UNKNOWN_USERS_QUEUE = ":";

    private static final String MAC = "HmacSHA256";

    /** The dummy bcrypt digest for unknown users. The result of verifying against it is ignored. */
    private static final String UNKNOWN_USER_DIGEST = ".".repeat(53);

    enum Result {
        RIGHT,
        /** The password is accepted, but its hash is not the first of the user's. */
        OLD,
        WRONG,
        /** The password was not verified, because too many attempts for the same user and client address are queued. */
        TOO_MANY
    }

    /** A queued password verification. Tasks for existing users run first, and otherwise in submission order. */
    private final class VerificationTask implements Runnable, Comparable<VerificationTask> {
        private final CacheKey cacheKey;
        private final byte[] password;
        private final List<String> hashes;
        private final int validCount;
        private final boolean userExists;
        private final long sequence = nextSequence.getAndIncrement();
        private final CompletableFuture<Result> future;

        VerificationTask(
                CacheKey cacheKey,
                byte[] password,
                List<String> hashes,
                int validCount,
                CompletableFuture<Result> future) {
            this.cacheKey = cacheKey;
            this.password = password;
            this.hashes = hashes;
            this.validCount = validCount;
            this.userExists = validCount > 0;
            this.future = future;
        }

        @Override
        public int compareTo(VerificationTask other) {
            return userExists == other.userExists ? Long.compare(sequence, other.sequence) : userExists ? -1 : 1;
        }

        @Override
        public void run() {
            try {
                long startNanos = System.nanoTime();
                Result result = Result.WRONG;
                for (int i = 0; i < hashes.size() && result == Result.WRONG; i++) {
                    if (hashMatcher.matches(password, hashes.get(i)) && i < validCount) {
                        result = i == 0 ? Result.RIGHT : Result.OLD;
                    }
                }
                lastDurationNanos = System.nanoTime() - startNanos;
                cacheResult(cacheKey, result);
                future.complete(result);
            } catch (RuntimeException | Error e) {
                future.completeExceptionally(e);
            }
        }
    }

    /** A keyed hash of the user name, password and stored hash, so that the caches hold no passwords. */
    private record CacheKey(ByteBuffer hash) {}

    private final SecretKeySpec hmacKey;
    private final HashMatcher hashMatcher;
    private final ThreadPoolExecutor executor;
    private final AtomicLong nextSequence = new AtomicLong();
    private volatile long lastDurationNanos = INITIAL_DURATION_NANOS;
    private final ConcurrentHashMap<CacheKey, CompletableFuture<Result>> inFlight = new ConcurrentHashMap<>();
    /**
     * The pending verifications, by user and client address. Unknown users share the queue
     * {@link #UNKNOWN_USERS_QUEUE}. Guarded by {@code this}.
     */
    private final Map<String, Deque<Supplier<VerificationTask>>> queues = new HashMap<>();

    // Separate caches, so that wrong guesses cannot evict valid credentials.
    private final Map<CacheKey, Result> successCache = newLruCache();
    private final Map<CacheKey, Result> failureCache = newLruCache();

    /** Tests whether a password matches a hash. Slow by design. */
    interface HashMatcher {
        boolean matches(byte[] password, String hash);
    }

    PasswordVerifier() {
        this(PasswordVerifier::matches, Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
    }

    PasswordVerifier(HashMatcher hashMatcher, int threadCount) {
        this.hashMatcher = hashMatcher;
        byte[] random = new byte[32];
        new SecureRandom().nextBytes(random);
        hmacKey = new SecretKeySpec(random, MAC);
        executor = new ThreadPoolExecutor(
                threadCount, threadCount, 10, TimeUnit.SECONDS, new PriorityBlockingQueue<>(), task -> {
                    Thread thread = new Thread(task, "passwords");
                    thread.setDaemon(true);
                    return thread;
                });
        executor.allowCoreThreadTimeOut(true);
    }

    private static boolean matches(byte[] password, String hash) {
        boolean isSha256 = SaltedSha256.isValidHash(hash);
        // Run bcrypt for SHA-256 hashes too, so that guessing is no faster and timing does not reveal which users
        // exist.
        String bcryptHash = isSha256 ? buildDummyHash(Map.of()) : hash;
        boolean isVerified = BCrypt.verifyer(
                        BCrypt.Version.VERSION_2A, LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A))
                .verify(password, bcryptHash.getBytes(StandardCharsets.ISO_8859_1))
                .verified;
        return isSha256 ? SaltedSha256.matches(password, hash) : isVerified;
    }

    /**
     * Verifies credentials asynchronously. The returned future is either already complete, or is completed on a
     * verifier or timer thread.
     *
     * @param hashes the password hashes, by user name
     */
    CompletableFuture<Result> verify(Map<String, List<Secret>> hashes, BasicCredentials credentials, String address) {
        List<Secret> own = hashes.getOrDefault(credentials.user(), List.of());
        boolean userExists = !own.isEmpty();
        CacheKey cacheKey = computeCacheKey(credentials, own);
        Result cached = findCachedResult(cacheKey);
        if (cached != null) {
            return CompletableFuture.completedFuture(cached);
        }
        CompletableFuture<Result> future = new CompletableFuture<>();
        CompletableFuture<Result> existing = inFlight.putIfAbsent(cacheKey, future);
        if (existing != null) {
            return existing;
        }
        Futures.whenDone(future, (result, failure) -> inFlight.remove(cacheKey));
        String queueName = userExists ? credentials.user() + ":" + address : UNKNOWN_USERS_QUEUE;
        if (enqueue(
                queueName,
                () -> new VerificationTask(
                        cacheKey, credentials.password(), padWithDummies(own, hashes), own.size(), future))) {
            return future;
        }
        return future.completeOnTimeout(
                userExists ? Result.TOO_MANY : Result.WRONG, lastDurationNanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Adds a verification to the named queue, or returns false if the queue is full. Only the head of each queue is
     * submitted to the executor.
     */
    private synchronized boolean enqueue(String name, Supplier<VerificationTask> task) {
        Deque<Supplier<VerificationTask>> queue = queues.computeIfAbsent(name, any -> new ArrayDeque<>());
        int capacity = UNKNOWN_USERS_QUEUE_MAX;
        if (!name.equals(UNKNOWN_USERS_QUEUE)) {
            capacity = inFlight.size() > PENDING_MAX ? 1 : QUEUE_MAX;
        }
        if (queue.size() >= capacity) {
            return false;
        }
        queue.add(task);
        if (queue.size() == 1) {
            submitQueueHead(name, queue);
        }
        return true;
    }

    private void submitQueueHead(String name, Deque<Supplier<VerificationTask>> queue) {
        VerificationTask head = queue.element().get();
        Futures.whenDone(head.future, (result, failure) -> advanceQueue(name, queue));
        executor.execute(head);
    }

    private synchronized void advanceQueue(String name, Deque<Supplier<VerificationTask>> queue) {
        queue.remove();
        if (queue.isEmpty() || executor.isShutdown()) {
            queues.remove(name);
        } else {
            submitQueueHead(name, queue);
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }

    private @Nullable Result findCachedResult(CacheKey cacheKey) {
        synchronized (successCache) {
            Result result = successCache.get(cacheKey);
            if (result != null) {
                return result;
            }
        }
        synchronized (failureCache) {
            return failureCache.get(cacheKey);
        }
    }

    private void cacheResult(CacheKey cacheKey, Result result) {
        Map<CacheKey, Result> cache = result == Result.WRONG ? failureCache : successCache;
        synchronized (cache) {
            cache.put(cacheKey, result);
        }
    }

    private CacheKey computeCacheKey(BasicCredentials credentials, List<Secret> hashes) {
        try {
            Mac mac = Mac.getInstance(MAC);
            mac.init(hmacKey);
            byte[] user = credentials.user().getBytes(StandardCharsets.UTF_8);
            mac.update(ByteBuffer.allocate(4).putInt(user.length).array());
            mac.update(user);
            hashes.forEach(hash -> mac.update(hash.text().getBytes(StandardCharsets.ISO_8859_1)));
            mac.update((byte) 0);
            mac.update(credentials.password());
            return new CacheKey(ByteBuffer.wrap(mac.doFinal()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + MAC, e);
        }
    }

    /** Gives every wrong guess the same number of hashes to check, so that timing does not reveal which users exist. */
    private static List<String> padWithDummies(List<Secret> own, Map<String, List<Secret>> hashes) {
        int count = hashes.values().stream().mapToInt(List::size).max().orElse(1);
        return Stream.concat(
                        own.stream().map(Secret::text),
                        Collections.nCopies(count - own.size(), buildDummyHash(hashes)).stream())
                .toList();
    }

    /** Returns a dummy hash for unknown users, which takes as long to verify as the slowest configured bcrypt hash. */
    private static String buildDummyHash(Map<String, List<Secret>> hashes) {
        return "$2y$"
                + hashes.values().stream()
                        .flatMap(List::stream)
                        .filter(hash -> !SaltedSha256.isValidHash(hash.text()))
                        .map(hash -> hash.text().substring(4, 6))
                        .max(String::compareTo)
                        .orElse("10")
                + "$" + UNKNOWN_USER_DIGEST;
    }

    private static Map<CacheKey, Result> newLruCache() {
        return new LinkedHashMap<>(16, 0.75f, true) {
            private static final long serialVersionUID = 1L;

            @Override
            protected boolean removeEldestEntry(Map.Entry<CacheKey, Result> eldest) {
                return size() > CACHE_SIZE_MAX;
            }
        };
    }
}

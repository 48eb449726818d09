package dev.quorumgate.common.tls;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import io.grpc.util.AdvancedTlsX509KeyManager;
import java.io.Closeable;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a node's certificate, private key and trusted CAs, and reloads them when their files change. A reload affects
 * only new connections. If the new files are unusable, the previous contents stay in use. Thread-safe.
 */
public final class ReloadingTls implements Closeable {
    private static final Logger logger = LoggerFactory.getLogger(ReloadingTls.class);

    private static final long WARN_MILLIS = TimeUnit.HOURS.toMillis(1);
    private static final Duration NEAR_ITS_END = Duration.ofDays(14);
    private static final Duration START_WAIT_MAX = Duration.ofMinutes(1);

    private final PemFiles files;
    private final AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    private final MutualTls managers = new MutualTls(keys, PeerTrustManager.in(() -> this.caCerts));
    private final FileWatcher watcher = new FileWatcher(this::reload);
    private final SingleThreadExecutor thread = new SingleThreadExecutor("certificates");

    private volatile Supplier<CertificateChain> path;
    private volatile PeerTrustManager.CaFile caCerts;
    private volatile Optional<String> problem = Optional.empty();

    private ReloadingTls(PemFiles files) throws IOException {
        this.files = files;
        read();
    }

    /**
     * Loads and validates the certificate, key and CA files.
     *
     * @throws IOException if a file is missing or corrupt, the key does not match the certificate, or nodes with the
     *     same CAs would reject the certificate
     */
    public static ReloadingTls open(PemFiles files) throws IOException {
        awaitValidity(files);
        ReloadingTls tls = new ReloadingTls(files);
        tls.warnOfItsEnd();
        return tls;
    }

    /**
     * Waits for the certificate to become valid, if that takes at most a minute. A newly issued certificate is not yet
     * valid if the CA's clock is ahead.
     */
    private static void awaitValidity(PemFiles files) throws IOException {
        Instant start = CertificateChain.of(
                        PemFiles.certificates(files.certificate()), PemFiles.certificates(files.caCerts()))
                .start();
        Duration wait = Duration.between(Instant.now(), start);
        if (!wait.isNegative() && wait.compareTo(START_WAIT_MAX) <= 0) {
            logger.warn("waiting until {}, when the certificate in '{}' becomes valid", start, files.certificate());
            Uninterruptibles.sleepUninterruptibly(wait.toMillis() + 1, TimeUnit.MILLISECONDS);
        }
    }

    /** Returns the key manager and trust manager, which always use the most recently loaded files. */
    public MutualTls managers() {
        return managers;
    }

    /** Returns the reason why the latest reload failed, or empty if the current files are usable. */
    public Optional<String> problem() {
        return problem;
    }

    /** Returns the leaf certificate that is currently in use. */
    public X509Certificate certificate() {
        return path.get().leaf();
    }

    public Instant expiry() {
        return path.get().expiry();
    }

    /** Returns whether the certificate is valid for {@code host}, a DNS name or an IP address. */
    public boolean isFor(String host) {
        return AlternativeNames.isFor(certificate(), host);
    }

    /** Starts watching the files for changes and the certificate for expiry, until {@link #close}. */
    public void follow() {
        thread.every(FileWatcher.PERIOD_MILLIS, this::check);
        thread.every(WARN_MILLIS, this::warnOfItsEnd);
    }

    @Override
    public void close() {
        thread.close();
    }

    void check() {
        watcher.check();
    }

    private void reload() {
        try {
            read();
            problem = Optional.empty();
            logger.atInfo()
                    .addKeyValue("file", files.certificate())
                    .addKeyValue("subject", CertificateErrors.name(certificate()))
                    .addKeyValue("ends", expiry())
                    .log("certificate and CAs reloaded");
            warnOfItsEnd();
        } catch (IOException e) {
            problem = Optional.of(String.valueOf(e.getMessage()));
            logger.error("the new certificate or CAs are unusable; the node keeps the old ones: {}", e.getMessage());
        }
    }

    /** Loads the files, and replaces the current certificate, key and CAs only if all files are usable. */
    private void read() throws IOException {
        watcher.watch(List.of(files.certificate(), files.key(), files.caCerts()));
        Credentials credentials = PemFiles.credentials(files.certificate(), files.key());
        PeerTrustManager.CaFile trusted = PeerTrustManager.CaFile.read(files.caCerts());
        X509Certificate[] chain = credentials.chain().toArray(X509Certificate[]::new);
        Supplier<CertificateChain> next = () -> CertificateChain.of(
                credentials.chain(), List.of(trusted.manager().getAcceptedIssuers()));
        Instant start = next.get().start();
        if (start.isAfter(Instant.now())) {
            watcher.reloadAt(start);
        }
        try {
            PeerTrustManager others = PeerTrustManager.in(() -> trusted);
            others.checkServerTrusted(chain, "UNKNOWN");
            others.checkClientTrusted(chain, "UNKNOWN");
        } catch (CertificateException e) {
            throw new IOException(
                    "file '" + files.certificate() + "' would be rejected by all other nodes: " + e.getMessage(), e);
        }
        credentials.showBy(keys);
        path = next;
        caCerts = trusted;
    }

    private void warnOfItsEnd() {
        Instant end = expiry();
        String subject = CertificateErrors.name(path.get().firstToExpire());
        Duration left = Duration.between(Instant.now(), end);
        if (left.isNegative()) {
            logger.error(
                    "the certificate in '{}' expired on {} ({}), and other nodes reject new connections; replace the file",
                    files.certificate(),
                    end,
                    subject);
        } else if (left.compareTo(NEAR_ITS_END) < 0) {
            logger.warn(
                    "the certificate in '{}' expires on {} ({}); replace the file before then",
                    files.certificate(),
                    end,
                    subject);
        }
    }
}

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

    private static final long EXPIRY_CHECK_MILLIS = TimeUnit.HOURS.toMillis(1);
    private static final Duration EXPIRY_WARNING_PERIOD = Duration.ofDays(14);
    private static final Duration VALIDITY_WAIT_MAX = Duration.ofMinutes(1);

    private final PemFiles files;
    private final AllowedNames names;
    private final AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    private final MutualTls mutualTls;
    private final FileWatcher watcher = new FileWatcher(this::reload);
    private final SingleThreadExecutor thread = new SingleThreadExecutor("certificates");

    private volatile Supplier<CertificateChain> currentChain;
    private volatile PeerTrustManager.CaFile caCerts;
    private volatile Optional<String> reloadError = Optional.empty();
    private volatile Optional<String> advertisedHost = Optional.empty();

    private ReloadingTls(PemFiles files, AllowedNames names) throws IOException {
        this.names = names;
        this.files = files;
        loadFiles();
        // Without a list of names, even a reloaded file can only have our own CAs, which issue P-256 certificates.
        boolean allowsNativeEngine =
                names.names().isEmpty() && NativeTls.canVerify(certificate().getPublicKey()) && NativeTls.isPermitted();
        this.mutualTls = new MutualTls(keys, PeerTrustManager.fromCaFile(() -> this.caCerts), allowsNativeEngine);
    }

    /**
     * Loads and validates the certificate, key and CA files.
     *
     * @throws IOException if a file is missing or corrupt, the key does not match the certificate, or nodes with the
     *     same CAs would reject the certificate
     */
    public static ReloadingTls open(PemFiles files, AllowedNames names) throws IOException {
        awaitValidity(files);
        ReloadingTls tls = new ReloadingTls(files, names);
        tls.warnIfExpiring();
        return tls;
    }

    /**
     * Waits for the certificate to become valid, if that takes at most a minute. A newly issued certificate is not yet
     * valid if the CA's clock is ahead.
     */
    private static void awaitValidity(PemFiles files) throws IOException {
        Instant validFrom = CertificateChain.of(
                        PemFiles.readCertificates(files.certificate()), PemFiles.readCertificates(files.caCerts()))
                .validFrom();
        Duration wait = Duration.between(Instant.now(), validFrom);
        if (!wait.isNegative() && wait.compareTo(VALIDITY_WAIT_MAX) <= 0) {
            logger.warn("waiting until {}, when the certificate in '{}' becomes valid", validFrom, files.certificate());
            Uninterruptibles.sleepUninterruptibly(wait.toMillis() + 1, TimeUnit.MILLISECONDS);
        }
    }

    /** Returns the key manager and trust manager, which always use the most recently loaded files. */
    public MutualTls mutualTls() {
        return mutualTls;
    }

    /** Returns the reason why the latest reload failed, or empty if the current files are usable. */
    public Optional<String> reloadError() {
        return reloadError;
    }

    /** Returns the leaf certificate that is currently in use. */
    public X509Certificate certificate() {
        return currentChain.get().leaf();
    }

    public Instant expiry() {
        return currentChain.get().expiry();
    }

    /** Returns whether the certificate is valid for {@code host}, a DNS name or an IP address. */
    public boolean isValidForHost(String host) {
        return AlternativeNames.isValidForHost(certificate(), host);
    }

    /**
     * Makes reloads reject a certificate that lacks {@code host}, unless the certificate in use lacks it too. Such a
     * certificate works if clients use another name, and must remain renewable.
     */
    public void keepValidForHost(String host) {
        advertisedHost = Optional.of(host);
    }

    /** Starts watching the files for changes and the certificate for expiry, until {@link #close}. */
    public void startWatching() {
        thread.schedulePeriodically(FileWatcher.PERIOD_MILLIS, this::pollFiles);
        thread.schedulePeriodically(EXPIRY_CHECK_MILLIS, this::warnIfExpiring);
    }

    @Override
    public void close() {
        thread.close();
    }

    void pollFiles() {
        watcher.poll();
    }

    private void reload() {
        try {
            loadFiles();
            reloadError = Optional.empty();
            logger.atInfo()
                    .addKeyValue("file", files.certificate())
                    .addKeyValue("subject", CertificateErrors.subjectName(certificate()))
                    .addKeyValue("ends", expiry())
                    .log("certificate and CAs reloaded");
            warnIfExpiring();
        } catch (IOException e) {
            reloadError = Optional.of(String.valueOf(e.getMessage()));
            logger.error("the new certificate or CAs are unusable; the node keeps the old ones: {}", e.getMessage());
        }
    }

    /** Loads the files, and replaces the current certificate, key and CAs only if all files are usable. */
    private void loadFiles() throws IOException {
        watcher.watch(List.of(files.certificate(), files.key(), files.caCerts()));
        Credentials credentials = PemFiles.readCredentials(files.certificate(), files.key());
        PeerTrustManager.CaFile trusted = PeerTrustManager.CaFile.read(files.caCerts(), names);
        names.requireSetUnlessOwn(trusted.manager().getAcceptedIssuers(), files.caCerts());
        X509Certificate[] chain = credentials.chain().toArray(X509Certificate[]::new);
        Supplier<CertificateChain> newChain = () -> CertificateChain.of(
                credentials.chain(), List.of(trusted.manager().getAcceptedIssuers()));
        Instant validFrom = newChain.get().validFrom();
        if (validFrom.isAfter(Instant.now())) {
            watcher.reloadAt(validFrom);
        }
        try {
            PeerTrustManager peerTrust = PeerTrustManager.fromCaFile(() -> trusted);
            peerTrust.checkServerTrusted(chain, "UNKNOWN");
            peerTrust.checkClientTrusted(chain, "UNKNOWN");
        } catch (CertificateException e) {
            throw new IOException(
                    "file '" + files.certificate() + "' would be rejected by all other nodes: " + e.getMessage(), e);
        }
        Optional<String> lostHost =
                advertisedHost.filter(host -> isValidForHost(host) && !AlternativeNames.isValidForHost(chain[0], host));
        if (lostHost.isPresent()) {
            throw new IOException("the certificate in '" + files.certificate() + "' is not valid for '" + lostHost.get()
                    + "', this node's advertised host, so other nodes would reject it");
        }
        credentials.installIn(keys);
        currentChain = newChain;
        caCerts = trusted;
    }

    private void warnIfExpiring() {
        Instant expiresAt = expiry();
        String subject = CertificateErrors.subjectName(currentChain.get().firstToExpire());
        Duration remaining = Duration.between(Instant.now(), expiresAt);
        if (remaining.isNegative()) {
            logger.error(
                    "the certificate in '{}' expired on {} ({}), and other nodes reject new connections; replace the file",
                    files.certificate(),
                    expiresAt,
                    subject);
        } else if (remaining.compareTo(EXPIRY_WARNING_PERIOD) < 0) {
            logger.warn(
                    "the certificate in '{}' expires on {} ({}); replace the file before then",
                    files.certificate(),
                    expiresAt,
                    subject);
        }
    }
}

package dev.quorumgate.http.webconfig;

import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.common.text.ValidationErrors;
import dev.quorumgate.common.tls.BoundedFileReader;
import dev.quorumgate.common.tls.CertificateChain;
import dev.quorumgate.common.tls.FileWatcher;
import dev.quorumgate.common.yaml.SourcePosition;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the current web configuration, and reloads it when the file or a referenced PEM file changes. Any thread may
 * read the {@link #state}.
 */
public final class WebConfigFile implements Closeable {
    private static final Logger logger = LoggerFactory.getLogger(WebConfigFile.class);

    private final Optional<Path> file;
    private final List<Consumer<State>> listeners = new CopyOnWriteArrayList<>();
    private final FileWatcher watcher = new FileWatcher(this::reload);
    private final SingleThreadExecutor thread = new SingleThreadExecutor("web-config");

    private volatile State state = new State(WebConfig.NONE, Optional.empty());
    private volatile Optional<String> reloadError = Optional.empty();

    /**
     * The last valid web configuration.
     *
     * @param tls the certificates and key loaded for {@code config.tls()}, or empty if TLS is disabled
     */
    public record State(WebConfig config, Optional<TlsMaterial> tls) {}

    private WebConfigFile(Optional<Path> file) {
        this.file = file;
    }

    /**
     * Loads the web configuration file and the PEM files that it references.
     *
     * @param file the file, or empty to disable TLS and basic auth
     * @throws InvalidWebConfigException if a file is invalid; lists all errors
     */
    public static WebConfigFile open(Optional<Path> file) throws InvalidWebConfigException {
        WebConfigFile configFile = new WebConfigFile(file);
        if (file.isPresent()) {
            ValidationErrors<SourcePosition> errors = new ValidationErrors<>();
            WebConfig config = configFile.loadConfig(file.get(), errors);
            Optional<TlsMaterial> material = configFile.loadTlsMaterial(config, errors);
            if (!errors.isEmpty()) {
                throw new InvalidWebConfigException(errors.errors());
            }
            config.warnings().forEach(logger::warn);
            configFile.state = new State(config, material);
        }
        return configFile;
    }

    public State state() {
        return state;
    }

    /** Returns why the last reload failed, or empty if the current files are valid. */
    public Optional<String> reloadError() {
        return reloadError;
    }

    /** Returns a warning if the certificate in use has expired or is not yet valid. */
    public Optional<String> expiryWarning() {
        return state.tls()
                .flatMap(tls -> tls.certificateChain().validityErrorAt(Instant.now()))
                .map(message ->
                        "--web.config.file: " + message + ", so clients that verify it cannot connect; renew it");
    }

    /** Registers a listener that is called with each reloaded configuration. */
    public void onChange(Consumer<State> listener) {
        listeners.add(listener);
    }

    /** Starts watching the files for changes, until {@link #close} is called. */
    public void startWatching() {
        if (file.isPresent()) {
            expiryWarning().ifPresent(logger::warn);
            thread.schedulePeriodically(FileWatcher.PERIOD_MILLIS, watcher::poll);
        }
    }

    @Override
    public void close() {
        thread.close();
    }

    private void reload() {
        Path path = file.orElseThrow();
        State previous = state;
        ValidationErrors<SourcePosition> errors = new ValidationErrors<>();
        WebConfig config = loadConfig(path, errors);
        // A truncated file is often still valid, and must not disable authentication.
        if (!previous.config().passwords().isEmpty() && config.passwords().isEmpty() && errors.isEmpty()) {
            errors.add(
                    SourcePosition.startOf(path),
                    "basic_auth_users has no users any more; restart the node to disable basic auth");
        }
        if (!errors.isEmpty()) {
            reloadError = formatErrors(errors);
            logger.error(
                    "the web configuration is invalid; the node keeps the last valid one{}: {}",
                    previous.config().passwords().isEmpty() ? ", which does not require basic auth" : "",
                    errors);
            return;
        }
        warnIfRestartRequired(previous.config(), config);
        Optional<TlsMaterial> material = loadTlsMaterial(config, errors);
        if (!errors.isEmpty()) {
            logger.error("the new certificates are unusable; the node keeps the old ones: {}", errors);
        }
        boolean isRepaired = reloadError.isPresent() && errors.isEmpty();
        reloadError = formatErrors(errors);
        State next = material.isEmpty()
                ? new State(withTls(config, previous.config().tls()), previous.tls())
                : new State(config, material);
        if (!next.equals(previous) || isRepaired) {
            config.warnings().forEach(logger::warn);
            state = next;
            expiryWarning().ifPresent(logger::warn);
            listeners.forEach(listener -> listener.accept(next));
            logger.atInfo().addKeyValue("file", path).log("web configuration reloaded");
        }
    }

    private static Optional<String> formatErrors(ValidationErrors<SourcePosition> errors) {
        return !errors.isEmpty() ? Optional.of(errors.toString()) : Optional.empty();
    }

    private static WebConfig withTls(WebConfig config, Optional<WebConfig.Tls> tls) {
        return new WebConfig(
                tls, config.http2(), config.headers(), config.rateLimit(), config.passwords(), config.warnings());
    }

    private static void warnIfRestartRequired(WebConfig previous, WebConfig config) {
        if (previous.tls().isPresent() != config.tls().isPresent()) {
            logger.warn("to turn TLS on or off, restart the node");
        }
        if (previous.http2() != config.http2() || !previous.rateLimit().equals(config.rateLimit())) {
            logger.warn("to change http2 or rate_limit, restart the node");
        }
    }

    private WebConfig loadConfig(Path path, ValidationErrors<SourcePosition> errors) {
        watcher.watch(List.of(path));
        try {
            return WebConfigReader.read(BoundedFileReader.readText(path), path, errors);
        } catch (IOException e) {
            errors.add(SourcePosition.startOf(path), String.valueOf(e.getMessage()));
            return WebConfig.NONE;
        }
    }

    /**
     * Loads the certificates and key, and watches their files. Invalid files are watched too, because they may be
     * written or repaired later.
     */
    private Optional<TlsMaterial> loadTlsMaterial(WebConfig config, ValidationErrors<SourcePosition> errors) {
        return config.tls().flatMap(tls -> {
            watcher.watch(Stream.of(Optional.of(tls.certificate()), Optional.of(tls.key()), tls.clientCa())
                    .flatMap(Optional::stream)
                    .flatMap(source -> source.file().stream())
                    .toList());
            return TlsMaterial.load(tls, errors).map(loaded -> keepValidCertificate(loaded, tls.certificate(), errors));
        });
    }

    /**
     * Keeps the current certificate if it is valid and the newly loaded certificate is outside its validity period. New
     * client CAs still apply, because they may revoke access. If neither certificate is valid, the new one is served,
     * since clients that skip verification accept it.
     */
    private TlsMaterial keepValidCertificate(
            TlsMaterial loaded, PemSource source, ValidationErrors<SourcePosition> errors) {
        if (state.tls().isEmpty()) {
            return loaded;
        }
        TlsMaterial current = state.tls().get();
        CertificateChain previous = current.certificateChain();
        CertificateChain next = CertificateChain.buildPathTo(
                List.of(previous.caName()), loaded.certificateChain().certificates());
        Instant now = Instant.now();
        if (!previous.isValidAt(now) || !next.caName().equals(previous.caName())) {
            // Clients may trust a CA in the middle of either chain, so only the leaves are certain to matter.
            previous = new CertificateChain(List.of(previous.leaf()));
            next = new CertificateChain(List.of(next.leaf()));
        }
        Optional<String> validityError = next.validityErrorAt(now);
        if (validityError.isEmpty() || !previous.isValidAt(now)) {
            return loaded;
        }
        String name = source.file().map(path -> "'" + path + "'").orElse("it");
        if (now.isAfter(next.expiry())) {
            errors.add(source.position(), validityError.get() + "; replace " + name);
        } else {
            errors.add(source.position(), validityError.get() + "; the node loads " + name + " at that time");
            watcher.reloadAt(next.validFrom());
        }
        return new TlsMaterial(current.credentials(), loaded.clientCaCerts());
    }
}

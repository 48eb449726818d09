package dev.quorumgate.common.grpc;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the last successfully resolved addresses of one host. Members must find each other while DNS is down or slow,
 * so lookups run in the background, and a failed lookup keeps the cached addresses. Thread-safe.
 */
public final class DnsCache {
    private static final Logger logger = LoggerFactory.getLogger(DnsCache.class);

    /** The caches by host name. The map is static because Ratis creates its own channels, which must share it. */
    private static final Map<String, DnsCache> BY_HOST = new ConcurrentHashMap<>();

    private static final Executor LOOKUP_EXECUTOR = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "name-lookup");
        thread.setDaemon(true);
        return thread;
    });

    private final String host;
    private final NameService nameService;
    private final Executor lookupExecutor;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isLookingUp = new AtomicBoolean();
    private volatile List<InetAddress> addresses = List.of();
    private volatile Optional<UnknownHostException> lookupFailure = Optional.empty();

    interface NameService {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    DnsCache(String host, NameService nameService, Executor lookupExecutor) {
        this.host = host;
        this.nameService = nameService;
        this.lookupExecutor = lookupExecutor;
    }

    /** Returns the shared cache for the host in a {@code HOST:PORT} address. */
    public static DnsCache of(String address) {
        return BY_HOST.computeIfAbsent(
                address.substring(0, address.lastIndexOf(':')),
                host -> new DnsCache(host, InetAddress::getAllByName, LOOKUP_EXECUTOR));
    }

    /**
     * Returns the cached socket addresses for {@code HOST:PORT}, or an empty list before the first successful lookup.
     */
    public static List<InetSocketAddress> cachedAddresses(String address) {
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        return of(address).cachedAddresses().stream()
                .map(each -> new InetSocketAddress(each, port))
                .toList();
    }

    public List<InetAddress> cachedAddresses() {
        return addresses;
    }

    /** Returns the failure of the latest lookup, or empty if it succeeded. */
    public Optional<UnknownHostException> lookupFailure() {
        return lookupFailure;
    }

    /**
     * Registers a listener, starts a lookup, and returns an action that unregisters the listener. The listener is
     * called immediately if addresses are cached, after each change, and after each lookup that leaves the cache empty.
     */
    public Runnable subscribe(Runnable listener) {
        listeners.add(listener);
        if (!addresses.isEmpty()) {
            listener.run();
        }
        refresh();
        return () -> listeners.remove(listener);
    }

    /** Starts a background lookup, unless a lookup is already in progress. */
    public void refresh() {
        if (isLookingUp.compareAndSet(false, true)) {
            lookupExecutor.execute(this::lookUp);
        }
    }

    private void lookUp() {
        List<InetAddress> previous = addresses;
        try {
            addresses = List.of(nameService.resolve(host));
            lookupFailure = Optional.empty();
        } catch (UnknownHostException e) {
            if (lookupFailure.isEmpty() && !previous.isEmpty()) {
                logger.warn(
                        "cannot resolve {}; this node keeps using {}",
                        host,
                        previous.get(0).getHostAddress());
            }
            lookupFailure = Optional.of(e);
        } finally {
            isLookingUp.set(false);
        }
        if (previous.isEmpty() || !Set.copyOf(previous).equals(Set.copyOf(addresses))) {
            listeners.forEach(Runnable::run);
        }
    }
}

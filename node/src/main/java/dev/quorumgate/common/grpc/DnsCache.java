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
 * The last good addresses of one host. Members must find each other while DNS is down or slow, so a lookup runs in the background, and only a
 * successful one changes the addresses. Thread-safe.
 */
public final class DnsCache {
    private static final Logger logger = LoggerFactory.getLogger(DnsCache.class);

    /** Ratis creates its channels itself, so all channels of the process share this table. */
    private static final Map<String, DnsCache> BY_HOST = new ConcurrentHashMap<>();

    private static final Executor LOOKUPS = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "name-lookup");
        thread.setDaemon(true);
        return thread;
    });

    private final String host;
    private final NameService names;
    private final Executor lookups;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isLookingUp = new AtomicBoolean();
    private volatile List<InetAddress> addresses = List.of();
    private volatile Optional<UnknownHostException> failure = Optional.empty();

    interface NameService {
        InetAddress[] addressesOf(String host) throws UnknownHostException;
    }

    DnsCache(String host, NameService names, Executor lookups) {
        this.host = host;
        this.names = names;
        this.lookups = lookups;
    }

    /** Returns the addresses of the host in {@code HOST:PORT}. */
    public static DnsCache of(String address) {
        return BY_HOST.computeIfAbsent(
                address.substring(0, address.lastIndexOf(':')),
                host -> new DnsCache(host, InetAddress::getAllByName, LOOKUPS));
    }

    /** Returns where {@code HOST:PORT} was found last; empty before the first successful lookup. */
    public static List<InetSocketAddress> lastGood(String address) {
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        return of(address).lastGood().stream()
                .map(each -> new InetSocketAddress(each, port))
                .toList();
    }

    public List<InetAddress> lastGood() {
        return addresses;
    }

    /** Returns why the latest lookup has failed. */
    public Optional<UnknownHostException> failure() {
        return failure;
    }

    /** Calls a listener now, after each change, and after each lookup that leaves no address. Returns the action that ends this. */
    public Runnable follow(Runnable listener) {
        listeners.add(listener);
        if (!addresses.isEmpty()) {
            listener.run();
        }
        refresh();
        return () -> listeners.remove(listener);
    }

    /** Begins a lookup, unless one is in progress. */
    public void refresh() {
        if (isLookingUp.compareAndSet(false, true)) {
            lookups.execute(this::lookUp);
        }
    }

    private void lookUp() {
        List<InetAddress> before = addresses;
        try {
            addresses = List.of(names.addressesOf(host));
            failure = Optional.empty();
        } catch (UnknownHostException e) {
            if (failure.isEmpty() && !before.isEmpty()) {
                logger.warn(
                        "cannot resolve {}; this node keeps using {}",
                        host,
                        before.get(0).getHostAddress());
            }
            failure = Optional.of(e);
        } finally {
            isLookingUp.set(false);
        }
        if (before.isEmpty() || !Set.copyOf(before).equals(Set.copyOf(addresses))) {
            listeners.forEach(Runnable::run);
        }
    }
}

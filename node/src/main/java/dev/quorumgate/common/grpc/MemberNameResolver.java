package dev.quorumgate.common.grpc;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.URI;
import java.util.List;

/**
 * A gRPC name resolver backed by {@link DnsCache}. A channel drops its connection when the host name resolves to a
 * different address.
 */
final class MemberNameResolver extends NameResolverProvider {
    private static final String SCHEME = "last-good-address";
    private static final MemberNameResolver INSTANCE = new MemberNameResolver();

    private MemberNameResolver() {}

    /** Registers this resolver, and returns the gRPC target URI that uses it for {@code HOST:PORT}. */
    static String toTargetUri(String address) {
        NameResolverRegistry.getDefaultRegistry().register(INSTANCE);
        return SCHEME + ":///" + escapeForUri(address);
    }

    /**
     * Percent-encodes the brackets and zone separator of an IPv6 address, which are not allowed in the path of a target
     * URI.
     */
    static String escapeForUri(String address) {
        return address.replace("%", "%25").replace("[", "%5B").replace("]", "%5D");
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return 0; // other channels keep the default resolver
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
        String address = target.getPath().substring(1);
        DnsCache cache = DnsCache.of(address);
        return new NameResolver() {
            private Runnable unsubscribe = () -> {};

            @Override
            public String getServiceAuthority() {
                return address;
            }

            @Override
            public void start(Listener2 listener) {
                unsubscribe = cache.subscribe(() -> arguments
                        .getSynchronizationContext()
                        .execute(() -> listener.onResult2(resolveFromCache(address))));
            }

            @Override
            public void refresh() {
                cache.refresh();
            }

            @Override
            public void shutdown() {
                unsubscribe.run();
            }
        };
    }

    private static NameResolver.ResolutionResult resolveFromCache(String address) {
        List<EquivalentAddressGroup> addresses = DnsCache.cachedAddresses(address).stream()
                .map(EquivalentAddressGroup::new)
                .toList();
        Status unresolved = Status.UNAVAILABLE
                .withDescription("cannot resolve " + address)
                .withCause(DnsCache.of(address).lookupFailure().orElse(null));
        return NameResolver.ResolutionResult.newBuilder()
                .setAddressesOrError(
                        addresses.isEmpty() ? StatusOr.fromStatus(unresolved) : StatusOr.fromValue(addresses))
                .build();
    }
}

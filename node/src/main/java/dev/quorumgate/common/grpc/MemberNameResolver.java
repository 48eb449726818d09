package dev.quorumgate.common.grpc;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.URI;
import java.util.List;

/** Gives channels the {@link DnsCache}. A channel leaves its connection when the name moves to another address. */
final class MemberNameResolver extends NameResolverProvider {
    private static final String SCHEME = "last-good-address";
    private static final MemberNameResolver INSTANCE = new MemberNameResolver();

    private MemberNameResolver() {}

    /** Returns the target for a channel to {@code HOST:PORT}. */
    static String target(String address) {
        NameResolverRegistry.getDefaultRegistry().register(INSTANCE);
        return SCHEME + ":///" + escape(address);
    }

    /** A target is a URI, whose path cannot contain the brackets and the zone of an IPv6 address. */
    static String escape(String address) {
        return address.replace("%", "%25").replace("[", "%5B").replace("]", "%5D");
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return 0; // other channels keep the default
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
        String address = target.getPath().substring(1);
        DnsCache host = DnsCache.of(address);
        return new NameResolver() {
            private Runnable stop = () -> {};

            @Override
            public String getServiceAuthority() {
                return address;
            }

            @Override
            public void start(Listener2 listener) {
                stop = host.follow(
                        () -> arguments.getSynchronizationContext().execute(() -> listener.onResult2(result(address))));
            }

            @Override
            public void refresh() {
                host.refresh();
            }

            @Override
            public void shutdown() {
                stop.run();
            }
        };
    }

    private static NameResolver.ResolutionResult result(String address) {
        List<EquivalentAddressGroup> found = DnsCache.lastGood(address).stream()
                .map(EquivalentAddressGroup::new)
                .toList();
        Status unknown = Status.UNAVAILABLE
                .withDescription("cannot resolve " + address)
                .withCause(DnsCache.of(address).failure().orElse(null));
        return NameResolver.ResolutionResult.newBuilder()
                .setAddressesOrError(found.isEmpty() ? StatusOr.fromStatus(unknown) : StatusOr.fromValue(found))
                .build();
    }
}

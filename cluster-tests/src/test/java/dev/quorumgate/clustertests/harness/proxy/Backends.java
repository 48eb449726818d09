package dev.quorumgate.clustertests.harness.proxy;

import dev.quorumgate.clustertests.harness.ClusterNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** The nodes behind a load balancer, and the order in which a request tries them. Thread-safe. */
interface Backends {
    List<ClusterNode> candidates();

    /** Returns true if the node receives requests even while other nodes are available. */
    boolean prefers(ClusterNode node);

    /** Records that a connection to the node has failed. */
    void recordUnreachable(ClusterNode node);

    /** Sends all requests to one preferred node, until that node becomes unreachable. */
    final class Failover implements Backends {
        private volatile List<ClusterNode> order;

        Failover(List<ClusterNode> order) {
            this.order = List.copyOf(order);
        }

        void prefer(ClusterNode node) {
            order = withNodeAt(node, 0);
        }

        @Override
        public List<ClusterNode> candidates() {
            return order;
        }

        @Override
        public boolean prefers(ClusterNode node) {
            return order.get(0).equals(node);
        }

        @Override
        public void recordUnreachable(ClusterNode node) {
            order = withNodeAt(node, order.size() - 1);
        }

        private List<ClusterNode> withNodeAt(ClusterNode node, int position) {
            List<ClusterNode> next = new ArrayList<>(order);
            next.remove(node);
            next.add(position, node);
            return List.copyOf(next);
        }
    }

    /**
     * Sends requests round-robin to the nodes that passed their last readiness check, and uses the other nodes only as
     * a fallback.
     */
    final class RoundRobin implements Backends {
        private final List<ClusterNode> nodes;
        private final Set<ClusterNode> ready = ConcurrentHashMap.newKeySet();
        private final AtomicInteger nextIndex = new AtomicInteger();

        RoundRobin(List<ClusterNode> nodes) {
            this.nodes = List.copyOf(nodes);
        }

        void pollReadiness() throws InterruptedException {
            for (ClusterNode node : nodes) {
                if (node.gateway().isReady()) {
                    ready.add(node);
                } else {
                    ready.remove(node);
                }
            }
        }

        @Override
        public boolean prefers(ClusterNode node) {
            return ready.contains(node);
        }

        @Override
        public List<ClusterNode> candidates() {
            List<ClusterNode> order = new ArrayList<>();
            int first = nextIndex.getAndIncrement();
            for (boolean wantReady : new boolean[] {true, false}) {
                for (int i = 0; i < nodes.size(); i++) {
                    ClusterNode node = nodes.get(Math.floorMod(first + i, nodes.size()));
                    if (ready.contains(node) == wantReady) {
                        order.add(node);
                    }
                }
            }
            return order;
        }

        @Override
        public void recordUnreachable(ClusterNode node) {
            ready.remove(node);
        }
    }
}

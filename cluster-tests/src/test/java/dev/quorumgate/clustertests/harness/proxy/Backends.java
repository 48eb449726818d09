package dev.quorumgate.clustertests.harness.proxy;

import dev.quorumgate.clustertests.harness.ClusterNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** The nodes behind a load balancer, and the order in which a request tries them. Thread-safe. */
interface Backends {
    List<ClusterNode> order();

    /** Returns true if the node receives requests even while other nodes are available. */
    boolean prefers(ClusterNode node);

    /** Records that a connection to the node has failed. */
    void unreachable(ClusterNode node);

    /** Sends all requests to one preferred node, until that node becomes unreachable. */
    final class Preferred implements Backends {
        private volatile List<ClusterNode> order;

        Preferred(List<ClusterNode> order) {
            this.order = List.copyOf(order);
        }

        void prefer(ClusterNode node) {
            order = moved(node, 0);
        }

        @Override
        public List<ClusterNode> order() {
            return order;
        }

        @Override
        public boolean prefers(ClusterNode node) {
            return order.get(0).equals(node);
        }

        @Override
        public void unreachable(ClusterNode node) {
            order = moved(node, order.size() - 1);
        }

        private List<ClusterNode> moved(ClusterNode node, int position) {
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
    final class Ready implements Backends {
        private final List<ClusterNode> all;
        private final Set<ClusterNode> ready = ConcurrentHashMap.newKeySet();
        private final AtomicInteger turn = new AtomicInteger();

        Ready(List<ClusterNode> all) {
            this.all = List.copyOf(all);
        }

        void look() throws InterruptedException {
            for (ClusterNode node : all) {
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
        public List<ClusterNode> order() {
            List<ClusterNode> order = new ArrayList<>();
            int first = turn.getAndIncrement();
            for (boolean wanted : new boolean[] {true, false}) {
                for (int i = 0; i < all.size(); i++) {
                    ClusterNode node = all.get(Math.floorMod(first + i, all.size()));
                    if (ready.contains(node) == wanted) {
                        order.add(node);
                    }
                }
            }
            return order;
        }

        @Override
        public void unreachable(ClusterNode node) {
            ready.remove(node);
        }
    }
}

package dev.quorumgate.differential;

/** An observed difference between Quorumgate and the Pushgateway, with a human-readable description. */
record Difference(ComparedAspect aspect, String description) {
    static Difference of(ComparedAspect aspect, Object quorumgate, Object pushgateway) {
        return new Difference(aspect, "Quorumgate: " + quorumgate + "\n    Pushgateway: " + pushgateway);
    }

    @Override
    public String toString() {
        return aspect + "\n    " + description;
    }
}

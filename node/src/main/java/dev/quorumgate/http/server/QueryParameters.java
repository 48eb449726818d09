package dev.quorumgate.http.server;

import dev.quorumgate.gateway.query.Parameters;
import dev.quorumgate.state.select.InvalidParameterException;
import java.util.List;
import java.util.Map;

/** Reads the query of a request. */
public final class QueryParameters {
    private QueryParameters() {}

    /**
     * The parameters, by name.
     *
     * @param known the parameters that exist
     * @throws RequestException if the query has another one
     */
    public static Parameters of(Exchange exchange, String... known) {

        try {
            return Parameters.of(all(exchange), known);
        } catch (InvalidParameterException e) {
            throw RequestException.of(e);
        }
    }

    /** All parameters, unchecked. */
    public static Map<String, List<String>> all(Exchange exchange) {
        String query = exchange.query();
        return Query.parameters(query == null ? "" : query);
    }
}

package dev.quorumgate.http.server;

import dev.quorumgate.gateway.query.Parameters;
import dev.quorumgate.state.select.InvalidParameterException;
import io.javalin.http.Context;
import java.util.List;
import java.util.Map;

/** Reads and validates the query parameters of a request. */
public final class QueryParameters {
    private QueryParameters() {}

    /**
     * Parses the query parameters of a request.
     *
     * @param known the names of the allowed parameters
     * @throws InvalidParameterException if the query contains any other parameter
     */
    public static Parameters of(Context ctx, String... known) throws InvalidParameterException {
        return Parameters.of(all(ctx), known);
    }

    /** Returns all query parameters, without validating their names. */
    public static Map<String, List<String>> all(Context ctx) {
        String query = ctx.queryString();
        return QueryString.parameters(query == null ? "" : query);
    }
}

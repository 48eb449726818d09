package dev.quorumgate.http.server;

import dev.quorumgate.gateway.query.Parameters;
import dev.quorumgate.state.select.InvalidParameterException;
import io.javalin.http.Context;
import java.util.List;
import java.util.Map;

/** Reads the query of a request. */
public final class QueryParameters {
    private QueryParameters() {}

    /**
     * The parameters, by name.
     *
     * @param known the parameters that exist
     * @throws InvalidParameterException if the query has another one
     */
    public static Parameters of(Context ctx, String... known) throws InvalidParameterException {
        return Parameters.of(all(ctx), known);
    }

    /** All parameters, unchecked. */
    public static Map<String, List<String>> all(Context ctx) {
        String query = ctx.queryString();
        return QueryString.parameters(query == null ? "" : query);
    }
}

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
     * @param allowedNames the names of the allowed parameters
     * @throws InvalidParameterException if the query contains any other parameter
     */
    public static Parameters of(Context ctx, String... allowedNames) throws InvalidParameterException {
        return Parameters.of(parseAll(ctx), allowedNames);
    }

    /** Returns all query parameters, without validating their names. */
    public static Map<String, List<String>> parseAll(Context ctx) {
        String query = ctx.queryString();
        return QueryString.parse(query == null ? "" : query);
    }
}

package dev.quorumgate.differential;

/** The parts of a response, or of the following scrape, in which Quorumgate and the Pushgateway can differ. */
public enum ComparedAspect {
    STATUS,
    /** The parts of the response body that are expected to match. */
    BODY,
    CONTENT_TYPE,
    CONTENT_ENCODING,
    ALLOW,
    LOCATION,
    /** The HELP lines of the scrape that follows the request. */
    HELP,
    /** The scrape that follows the request, except for its HELP lines. */
    SHOWN
}

/** The HTTP endpoint that Prometheus scrapes. */
@NullMarked
package dev.quorumgate.http.scrape;

import org.jspecify.annotations.NullMarked;

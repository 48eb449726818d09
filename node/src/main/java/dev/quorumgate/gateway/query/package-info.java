/** Searches, sorts and pages groups, jobs and the trash, for the JSON API, the web pages and the admin service. */
@NullMarked
package dev.quorumgate.gateway.query;

import org.jspecify.annotations.NullMarked;

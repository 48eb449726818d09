/** Searches, sorts and paginates groups, jobs and the trash, for the JSON API, the web UI and the admin service. */
@NullMarked
package dev.quorumgate.gateway.query;

import org.jspecify.annotations.NullMarked;

/** The results of job monitoring, as the web UI, the API and the CLI show them. The parent package computes them. */
@NullMarked
package dev.quorumgate.gateway.jobs.model;

import org.jspecify.annotations.NullMarked;

/**
 * Infrastructure shared by all admin RPCs: deadlines, error mapping, forwarding to other nodes, and the operator's
 * identity for the audit log.
 */
@NullMarked
package dev.quorumgate.admin.service.base;

import org.jspecify.annotations.NullMarked;

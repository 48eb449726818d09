/** What all admin calls share: deadlines, errors, forwarding to other nodes, and the audit log. */
@NullMarked
package dev.quorumgate.admin.service.base;

import org.jspecify.annotations.NullMarked;

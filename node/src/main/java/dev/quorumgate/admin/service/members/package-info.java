/** The admin RPCs that add, promote, remove and replace members, and their safety checks. */
@NullMarked
package dev.quorumgate.admin.service.members;

import org.jspecify.annotations.NullMarked;

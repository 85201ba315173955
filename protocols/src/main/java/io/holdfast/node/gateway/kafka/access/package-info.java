/** Shows and changes the permissions, passwords and limits of users, as ACLs, SCRAM credentials and quotas. */
@NullMarked
package io.holdfast.node.gateway.kafka.access;

import org.jspecify.annotations.NullMarked;

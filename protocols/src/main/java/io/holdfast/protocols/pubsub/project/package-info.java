/** Finds topics and queue groups by their names in the projects of Google Pub/Sub, and checks the permissions. */
@NullMarked
package io.holdfast.protocols.pubsub.project;

import org.jspecify.annotations.NullMarked;

/** The service of subjects: publish, subscribe, request and reply. */
@NullMarked
package io.holdfast.node.pubsub;

import org.jspecify.annotations.NullMarked;

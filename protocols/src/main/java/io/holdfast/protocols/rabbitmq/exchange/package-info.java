/** Namespaces, exchanges, bindings and the declarations of queues: how they are found, changed and ended. */
@NullMarked
package io.holdfast.protocols.rabbitmq.exchange;

import org.jspecify.annotations.NullMarked;

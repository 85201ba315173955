package io.holdfast.protocols.queues.temporary;

import io.holdfast.node.message.DeadLetterRoute;

/** The services that all temporary AMQP and STOMP queues of a node share. */
record QueueContext(QueueClock clock, QueueMemory memory, DeadLetterRoute deadLetters, TemporaryMetrics metrics) {}

package io.holdfast.protocols.rabbitmq.temporary;

import io.holdfast.node.message.DeadLetterRoute;

/** What all temporary queues of a node share. */
record QueueContext(QueueClock clock, QueueMemory memory, DeadLetterRoute deadLetters, TemporaryMetrics metrics) {}

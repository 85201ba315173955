/** Retained messages: one message for each subject, which new subscribers get first. */
@NullMarked
package io.holdfast.protocols.mqtt.retained;

import org.jspecify.annotations.NullMarked;

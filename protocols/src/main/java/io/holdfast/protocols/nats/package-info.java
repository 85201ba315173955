/**
 * The protocol of core NATS. Commands become calls of the router, and live messages become frames. Every rule of subjects, permissions and
 * storage is the router's.
 */
@NullMarked
package io.holdfast.protocols.nats;

import org.jspecify.annotations.NullMarked;

/**
 * The registry of a node's client connections and their consumers, in all protocols. It is only in memory.
 *
 * <p>A message costs the registry one addition. It keeps no copy of held messages or subscriptions, but asks their owners when an operator
 * looks. Rates and progress come from a regular sample of the counts, so that no message reads a clock for them.
 */
@NullMarked
package io.holdfast.node.connection;

import org.jspecify.annotations.NullMarked;

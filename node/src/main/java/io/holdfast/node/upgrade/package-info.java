/** Starts a node whose cluster is below the feature level at which this version serves, and keeps older nodes away from it. */
@NullMarked
package io.holdfast.node.upgrade;

import org.jspecify.annotations.NullMarked;

package io.holdfast.chaos.copies;

/** How a cluster's data get into the cluster that takes its place. */
enum Way {
    RESTORE,
    PROMOTION,
    RECOVERY
}

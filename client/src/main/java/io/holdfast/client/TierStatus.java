package io.holdfast.client;

import java.util.List;

/**
 * The store to which topics move their older records.
 *
 * @param place empty if the cluster has none
 * @param endpoint the URL of a server that is compatible with S3, or empty
 * @param topics those that have or had a local limit
 * @param deletedTopics so many deleted topics can still have objects
 * @param awaitsAdoption see {@link TierAdmin#adopt}
 */
public record TierStatus(
        String place, String endpoint, List<String> topics, int deletedTopics, boolean awaitsAdoption) {
    public boolean isSet() {
        return !place.isEmpty();
    }
}

package io.holdfast.client;

import io.holdfast.v1.UpdateUserRequest;
import io.holdfast.v1.UserLimits;
import org.jspecify.annotations.Nullable;

/** The changes that {@link SecurityAdmin#updateUser} makes to a user. Everything else stays as it is. Not thread-safe. */
public final class UserUpdate {
    private final UpdateUserRequest.Builder request;

    UserUpdate(String name) {
        request = UpdateUserRequest.newBuilder().setName(name);
    }

    /**
     * Replaces the password. Streams that are open stay open.
     *
     * @param password at least 8 characters; null removes the password
     */
    public UserUpdate password(@Nullable String password) {
        request.setPassword(password == null ? "" : password);
        return this;
    }

    /** Users with the role {@code administrator} can do everything. */
    public UserUpdate addRole(String role) {
        request.addAddRoles(role);
        return this;
    }

    /** Has no effect if the user does not have the role. */
    public UserUpdate removeRole(String role) {
        request.addRemoveRoles(role);
        return this;
    }

    /** Limits the bytes of requests on each node, such as records to publish. 0 removes the limit. */
    public UserUpdate publishBytesPerSecond(long bytes) {
        limit("publish_bytes_per_second", bytes).setPublishBytesPerSecond(bytes);
        return this;
    }

    /** Limits the bytes of responses of 1 KiB or more on each node, such as records that were read. 0 removes the limit. */
    public UserUpdate consumeBytesPerSecond(long bytes) {
        limit("consume_bytes_per_second", bytes).setConsumeBytesPerSecond(bytes);
        return this;
    }

    /** Limits the requests on each node. 0 removes the limit. */
    public UserUpdate requestsPerSecond(int requests) {
        limit("requests_per_second", requests).setRequestsPerSecond(requests);
        return this;
    }

    /** Limits the open connections to each node. 0 removes the limit. */
    public UserUpdate connections(int connections) {
        limit("connections", connections).setConnections(connections);
        return this;
    }

    private UserLimits.Builder limit(String field, long value) {
        if (value < 0) {
            throw new IllegalArgumentException("use 0 or more for " + field + ", not " + value);
        }
        request.getUpdateMaskBuilder().addPaths(field);
        return request.getLimitsBuilder();
    }

    /** Makes the update fail with VERSION_MISMATCH unless the user has this {@link User#version}. */
    public UserUpdate ifVersion(long version) {
        request.setExpectedVersion(version);
        return this;
    }

    UpdateUserRequest request() {
        return request.build();
    }
}

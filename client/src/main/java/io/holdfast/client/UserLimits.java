package io.holdfast.client;

/**
 * Limits of a user on each node. A user that reaches a limit is slowed down.
 *
 * @param publishBytesPerSecond bytes of requests, such as records to publish; 0 for no limit
 * @param consumeBytesPerSecond bytes of responses of 1 KiB or more, such as records that were read; 0 for no limit
 * @param requestsPerSecond 0 for no limit
 * @param connections open connections; the node refuses requests on further ones; 0 for no limit
 */
public record UserLimits(
        long publishBytesPerSecond, long consumeBytesPerSecond, int requestsPerSecond, int connections) {}

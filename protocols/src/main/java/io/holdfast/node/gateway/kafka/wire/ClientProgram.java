package io.holdfast.node.gateway.kafka.wire;

/** The program behind a member of a group, for operators. */
public record ClientProgram(String id, String host) {}

package io.holdfast.node.schema.format;

/**
 * A reason why one schema cannot read the data of another.
 *
 * @param field the path of names that leads to the difference. Empty for the whole schema
 */
public record Incompatibility(String field, String reason) {}

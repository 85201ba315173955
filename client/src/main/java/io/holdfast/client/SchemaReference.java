package io.holdfast.client;

/**
 * A registered schema that another one uses.
 *
 * @param name as the text has it: a type of Avro, an import of Protobuf, or a {@code $ref}
 * @param version in a request, it can be {@link SchemaAdmin#LATEST}
 */
public record SchemaReference(String name, String subject, int version) {}

/** The REST API of Confluent's Schema Registry. The routes translate to calls of {@code SchemaService}, which has the rules and the permissions. */
@NullMarked
package io.holdfast.protocols.schemas;

import org.jspecify.annotations.NullMarked;

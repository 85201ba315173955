package io.holdfast.node.schema;

import io.holdfast.internal.v1.RegistryRecord;
import java.util.List;

/** What a rule has decided: the records to append, and the response once they are stored. Each prefix of them leaves a valid registry. */
record SchemaChange<R>(List<RegistryRecord> records, R response) {}

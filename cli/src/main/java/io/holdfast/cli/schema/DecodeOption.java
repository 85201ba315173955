package io.holdfast.cli.schema;

import io.holdfast.cli.Output;
import io.holdfast.client.HoldfastClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Whether a command decodes the records that it prints. Scripts get decoded records only if they ask. */
public final class DecodeOption {
    @Option(
            names = "--decode",
            negatable = true,
            description = "Show keys and values that have a schema as JSON. Output in JSON keeps their bytes,"
                    + " and gets key_json and value_json. Default: only in a terminal.")
    @Nullable
    Boolean decode;

    @Option(
            names = "--decode-as",
            paramLabel = "NAME",
            description = "The nested Protobuf message of records that can be one of two.")
    String messageName = "";

    public RecordDecoder decoder(HoldfastClient client) {
        return decoder(client, false);
    }

    /** @param wantsBytes whether the user has asked for raw output, which a terminal then gets too */
    public RecordDecoder decoder(HoldfastClient client, boolean wantsBytes) {
        boolean decodes = decode == null ? !messageName.isEmpty() || (!wantsBytes && Output.isTerminal()) : decode;
        return new RecordDecoder(
                decodes ? new SchemaCache(client.schemas()::get) : null,
                decode != null || !messageName.isEmpty(),
                messageName,
                warning -> Output.error("warning: " + warning));
    }
}

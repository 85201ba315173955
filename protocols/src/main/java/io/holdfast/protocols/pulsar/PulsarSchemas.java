package io.holdfast.protocols.pulsar;

import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.SchemaFraming;
import io.holdfast.record.SchemaSubjectNames;
import io.holdfast.v1.Action;
import io.holdfast.v1.CheckSchemaRequest;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.GetSchemaRequest;
import io.holdfast.v1.GetSchemaResponse;
import io.holdfast.v1.LookUpSchemaRequest;
import io.holdfast.v1.RegisterSchemaRequest;
import io.holdfast.v1.RegisterSchemaResponse;
import io.holdfast.v1.ResourceType;
import io.holdfast.v1.SchemaDefinition;
import io.holdfast.v1.SchemaServiceGrpc;
import io.holdfast.v1.SchemaVersion;
import io.holdfast.v1.SchemaView;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.CommandGetOrCreateSchema;
import org.apache.pulsar.common.api.proto.CommandGetSchema;
import org.apache.pulsar.common.api.proto.Schema;
import org.apache.pulsar.common.api.proto.ServerError;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the schemas of a topic in the registry. Pulsar counts versions from 0, and the registry from 1. A client decodes a message with
 * its own schema if it finds none for the message. Any thread.
 */
record PulsarSchemas(GatewayContext gateway) {
    /** This number plus an id is the version of another protocol's value that begins with the id. */
    private static final long FRAMED = 1L << Integer.SIZE;

    /** Plain Avro can begin with a zero byte too. Registries count up from 1, so a larger number that is unknown is no id. */
    private static final int FOREIGN_ID_MAX = (1 << 24) - 1;

    static Optional<byte[]> versionOfFramed(ByteString value) {
        int id = SchemaFraming.id(value.substring(0, Math.min(value.size(), SchemaFraming.HEADER_BYTES))
                .asReadOnlyByteBuffer());
        return id == 0 ? Optional.empty() : Optional.of(Longs.toByteArray(FRAMED + id));
    }

    void addTo(PulsarSession session, CommandTable commands) {
        commands.addRequest(
                BaseCommand.Type.GET_SCHEMA,
                BaseCommand::getGetSchema,
                CommandGetSchema::getRequestId,
                request -> {
                    CompletableFuture<BaseCommand> answer = get(session.context(), request);
                    session.connection().pauseUntil(answer); // a schema can be large
                    return answer;
                },
                (error, id) -> {
                    BaseCommand answer = PulsarFrame.of(BaseCommand.Type.GET_SCHEMA_RESPONSE);
                    answer.setGetSchemaResponse()
                            .setRequestId(id)
                            .setErrorCode(error.code())
                            .setErrorMessage(error.text());
                    return answer;
                });
        commands.addRequest(
                BaseCommand.Type.GET_OR_CREATE_SCHEMA,
                BaseCommand::getGetOrCreateSchema,
                CommandGetOrCreateSchema::getRequestId,
                request -> getOrCreate(session.context(), request),
                (error, id) -> {
                    BaseCommand answer = PulsarFrame.of(BaseCommand.Type.GET_OR_CREATE_SCHEMA_RESPONSE);
                    answer.setGetOrCreateSchemaResponse()
                            .setRequestId(id)
                            .setErrorCode(error.code())
                            .setErrorMessage(error.text());
                    return answer;
                });
    }

    private CompletableFuture<BaseCommand> get(RequestContext context, CommandGetSchema request) {
        PulsarName name = PulsarName.parse(request.getTopic());
        long wanted = request.hasSchemaVersion() ? parse(request.getSchemaVersion()) : -1;
        if (wanted > FRAMED) {
            return getFramed(context, request, Ints.saturatedCast(wanted - FRAMED));
        }
        return find(context, name.stored(), Ints.saturatedCast(wanted + 1)).thenApply(found -> {
            SchemaVersion version = found.orElseThrow(() -> wanted < 0 ? noSchema(request) : unreadable(request));
            BaseCommand answer = answer(request, bytes(version));
            SchemaDefinitions.fill(answer.getGetSchemaResponse().getSchema(), version.getDefinition());
            return answer;
        });
    }

    private CompletableFuture<BaseCommand> getFramed(RequestContext context, CommandGetSchema request, int id) {
        GetSchemaRequest byId = GetSchemaRequest.newBuilder()
                .setId(id)
                .setView(SchemaView.SCHEMA_VIEW_FRAMED)
                .build();
        return gateway.operations()
                .call(context, SchemaServiceGrpc.getGetSchemaMethod(), byId)
                .exceptionally(failure -> {
                    Refusal refusal = Errors.refusal(failure);
                    if (refusal.reason() != ErrorReason.ERROR_REASON_SCHEMA_NOT_FOUND) {
                        throw refusal;
                    }
                    throw id <= FOREIGN_ID_MAX || refusal.facts().containsKey("schema_removed")
                            ? unreadable(request)
                            : noSchema(request);
                })
                .thenApply(found -> {
                    ByteString avro = found.getSchema().getDefinition().getTextBytes();
                    BaseCommand answer = answer(request, request.getSchemaVersion());
                    answer.getGetSchemaResponse()
                            .getSchema()
                            .setType(avro.isEmpty() ? Schema.Type.None : Schema.Type.Avro)
                            .setSchemaData(avro.toByteArray());
                    return answer;
                });
    }

    private static BaseCommand answer(CommandGetSchema request, byte[] version) {
        BaseCommand answer = PulsarFrame.of(BaseCommand.Type.GET_SCHEMA_RESPONSE);
        answer.setGetSchemaResponse()
                .setRequestId(request.getRequestId())
                .setSchemaVersion(version)
                .setSchema()
                .setName(PulsarName.parse(request.getTopic()).local());
        return answer;
    }

    /** With this code, clients go on without a schema. */
    private static PulsarError noSchema(CommandGetSchema request) {
        return new PulsarError(ServerError.TopicNotFound, request.getTopic() + " has no such schema");
    }

    private static PulsarError unreadable(CommandGetSchema request) {
        return new PulsarError(
                ServerError.IncompatibleSchema,
                "read the message of " + request.getTopic()
                        + " as bytes, or import its schema: the registry never had it, or no longer has it");
    }

    private CompletableFuture<BaseCommand> getOrCreate(RequestContext context, CommandGetOrCreateSchema request) {
        return new PulsarTopics(gateway)
                .open(context, PulsarName.parse(request.getTopic()), false)
                .thenCompose(topic -> ofProducer(context, topic.name(), request.getSchema()))
                .thenApply(version -> {
                    BaseCommand answer = PulsarFrame.of(BaseCommand.Type.GET_OR_CREATE_SCHEMA_RESPONSE);
                    answer.setGetOrCreateSchemaResponse()
                            .setRequestId(request.getRequestId())
                            .setSchemaVersion(version);
                    return answer;
                });
    }

    /** The version for a producer's messages; empty without a schema. A schema that differs only in its properties adds no version. */
    CompletableFuture<byte[]> ofProducer(RequestContext context, String topic, @Nullable Schema schema) {
        SchemaDefinition definition = schema == null ? null : SchemaDefinitions.of(schema);
        if (definition == null) {
            return CompletableFuture.completedFuture(new byte[0]);
        }
        LookUpSchemaRequest lookup = LookUpSchemaRequest.newBuilder()
                .setSubject(SchemaSubjectNames.owned(topic))
                .setDefinition(definition)
                .setNormalize(true)
                .build();
        return optional(gateway.operations().call(context, SchemaServiceGrpc.getLookUpSchemaMethod(), lookup))
                .thenCompose(found -> found.isPresent()
                        ? CompletableFuture.completedFuture(found.get().getSchema())
                        : register(context, topic, definition))
                .thenApply(PulsarSchemas::bytes);
    }

    /** Fails unless the consumer's schema reads the topic's. */
    CompletableFuture<Void> checkConsumer(RequestContext context, TopicPartition partition, @Nullable Schema schema) {
        SchemaDefinition definition = schema == null ? null : SchemaDefinitions.of(schema);
        if (definition == null) {
            return CompletableFuture.completedFuture(null);
        }
        String topic = partition.getTopic();
        return find(context, topic, 0)
                .thenCompose(latest -> latest.isPresent()
                        ? checkReads(context, topic, definition)
                        : registerIfUnused(context, partition, definition));
    }

    private CompletableFuture<Void> checkReads(RequestContext context, String topic, SchemaDefinition definition) {
        CheckSchemaRequest check = CheckSchemaRequest.newBuilder()
                .setSubject(SchemaSubjectNames.owned(topic))
                .setDefinition(definition)
                .setAsReader(true)
                .build();
        return gateway.operations()
                .call(context, SchemaServiceGrpc.getCheckSchemaMethod(), check)
                .thenAccept(response -> {
                    if (response.getIncompatibilitiesCount() > 0) {
                        throw new PulsarError(
                                ServerError.IncompatibleSchema,
                                "change the consumer's schema: "
                                        + response.getIncompatibilities(0).getMessage());
                    }
                });
    }

    /** Pulsar refuses the consumer if the topic has records. Here they can come from other protocols, which declare no schema. */
    private CompletableFuture<Void> registerIfUnused(
            RequestContext context, TopicPartition partition, SchemaDefinition definition) {
        String topic = partition.getTopic();
        boolean mayPublish = gateway.catalog()
                .actions(context, ResourceType.RESOURCE_TYPE_TOPIC, topic)
                .contains(Action.ACTION_PUBLISH);
        return gateway.operations()
                .offsets(context, List.of(partition), Start.newBuilder().setLatest(true))
                .thenCompose(ends -> mayPublish && ends.get(0) == 0
                        ? CompletableFuture.allOf(register(context, topic, definition))
                        : CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<SchemaVersion> register(
            RequestContext context, String topic, SchemaDefinition definition) {
        RegisterSchemaRequest request = RegisterSchemaRequest.newBuilder()
                .setSubject(SchemaSubjectNames.owned(topic))
                .setDefinition(definition)
                .build();
        return gateway.operations()
                .call(context, SchemaServiceGrpc.getRegisterSchemaMethod(), request)
                .thenApply(RegisterSchemaResponse::getSchema);
    }

    /** @param number 0 for the latest version */
    private CompletableFuture<Optional<SchemaVersion>> find(RequestContext context, String topic, int number) {
        GetSchemaRequest request = GetSchemaRequest.newBuilder()
                .setSubject(SchemaSubjectNames.owned(topic))
                .setVersion(number)
                .setIncludeDeleted(number != 0)
                .build();
        return optional(gateway.operations()
                .call(context, SchemaServiceGrpc.getGetSchemaMethod(), request)
                .thenApply(GetSchemaResponse::getSchema));
    }

    private static <T> CompletableFuture<Optional<T>> optional(CompletableFuture<T> call) {
        return call.thenApply(Optional::of).exceptionally(failure -> {
            Refusal refusal = Errors.refusal(failure);
            if (refusal.reason() != ErrorReason.ERROR_REASON_SCHEMA_NOT_FOUND) {
                throw refusal;
            }
            return Optional.empty();
        });
    }

    private static byte[] bytes(SchemaVersion version) {
        return Longs.toByteArray(version.getVersion() - 1L);
    }

    private static long parse(byte[] version) {
        if (version.length != Long.BYTES) {
            throw new PulsarError(ServerError.IncompatibleSchema, "send the version of a schema in 8 bytes");
        }
        return Longs.fromByteArray(version);
    }
}

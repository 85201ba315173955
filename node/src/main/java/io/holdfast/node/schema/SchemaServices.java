package io.holdfast.node.schema;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.Message;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.node.request.ApiCalls;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.DeleteSchemasRequest;
import io.holdfast.v1.DeleteSchemasResponse;
import io.holdfast.v1.GetSchemaRequest;
import io.holdfast.v1.GetSchemaResponse;
import io.holdfast.v1.GetSchemaSettingsRequest;
import io.holdfast.v1.GetSchemaSettingsResponse;
import io.holdfast.v1.MergeSchemasRequest;
import io.holdfast.v1.MergeSchemasResponse;
import io.holdfast.v1.RegisterSchemaRequest;
import io.holdfast.v1.RegisterSchemaResponse;
import io.holdfast.v1.SchemaServiceGrpc;
import io.holdfast.v1.SchemaView;
import io.holdfast.v1.UpdateSchemaSettingsRequest;
import io.holdfast.v1.UpdateSchemaSettingsResponse;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** The operations of SchemaService: on which node and thread each rule runs, and how current its table is. See docs/design/schemas.md. */
public final class SchemaServices implements AutoCloseable {
    private static final int PARSER_THREADS = 2;
    /** The parsed schemas get one of so many parts of the share, and the table gets the rest. */
    private static final int MEMORY_PARTS = 8;

    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REFRESH_WAIT_MS = 500;

    private final NodeContext node;
    private final SchemaLog log;
    private final SchemaStore store;
    private final SchemaWriter writer;
    private final ParsedSchemas parser;
    private final SchemaIds ids;
    private final SchemaThreads parsing = new SchemaThreads("schema-parser", PARSER_THREADS);
    private final SchemaThreads writing = new SchemaThreads("schema-writer", 1);
    private volatile long refreshDueNanos = System.nanoTime();

    public SchemaServices(NodeContext node, ApiCalls api) {
        this.node = node;
        MemoryShare memory = node.memory().share(MemoryUse.SCHEMAS);
        long cacheBytes = memory.bytesMax() / MEMORY_PARTS;
        log = new SchemaLog(node, api);
        store = new SchemaStore(log, memory, ThreadPools.untilStopped(node.executor()));
        writer = new SchemaWriter(
                store,
                new SchemaQuota(
                        memory.bytesMax() - cacheBytes,
                        user -> node.access().may(user, Need.cluster(Action.ACTION_ALTER))));
        parser = new ParsedSchemas(memory, cacheBytes);
        ids = new SchemaIds(
                () -> SchemaIds.identity(node.state()),
                () -> SchemaIds.hasForeignRecords(node.state()),
                () -> node.state().image().hasDiscardedSchemas(),
                new Random());
        ApiService.Builder service = ApiService.of(SchemaServiceGrpc.getServiceDescriptor());
        add(service, SchemaServiceGrpc.getRegisterSchemaMethod(), this::register);
        add(service, SchemaServiceGrpc.getDeleteSchemasMethod(), this::delete);
        add(service, SchemaServiceGrpc.getMergeSchemasMethod(), this::merge);
        add(service, SchemaServiceGrpc.getUpdateSchemaSettingsMethod(), this::updateSettings);
        add(service, SchemaServiceGrpc.getGetSchemaSettingsMethod(), this::settings);
        add(service, SchemaServiceGrpc.getGetSchemaMethod(), this::get);
        add(service, SchemaServiceGrpc.getLookUpSchemaMethod(), query(SchemaQueries::lookUp));
        add(service, SchemaServiceGrpc.getCheckSchemaMethod(), query(SchemaQueries::check));
        add(service, SchemaServiceGrpc.getListSchemasMethod(), query(SchemaLists::list));
        add(service, SchemaServiceGrpc.getDecodeValuesMethod(), query(SchemaDecoding::decode));
        node.api().add(service.build());
    }

    private <Q, R extends Message> void add(
            ApiService.Builder service,
            MethodDescriptor<Q, R> method,
            BiFunction<SchemaAccess, Q, CompletableFuture<R>> operation) {
        String call = Objects.requireNonNull(method.getBareMethodName());
        service.unary(
                method,
                (context, request) -> operation
                        .apply(new SchemaAccess(node.access(), context, call), request)
                        .thenApply(this::withHeader));
    }

    @SuppressWarnings("unchecked")
    private <R extends Message> R withHeader(R response) {
        return (R) response.toBuilder()
                .setField(
                        response.getDescriptorForType().findFieldByName("header"),
                        node.headers().header().build())
                .build();
    }

    private CompletableFuture<RegisterSchemaResponse> register(SchemaAccess access, RegisterSchemaRequest request) {
        access.check(SchemaAccess.need(Action.ACTION_PUBLISH, request.getSubject()));
        if (request.getId() != 0) {
            access.check(Need.cluster(Action.ACTION_ALTER));
        }
        return change(
                access.context(),
                table -> SchemaRegistration.decide(new SchemaScope(table, parser, access), request, ids),
                leader -> SchemaServiceGrpc.newFutureStub(leader).registerSchema(request));
    }

    private CompletableFuture<DeleteSchemasResponse> delete(SchemaAccess access, DeleteSchemasRequest request) {
        access.check(SchemaAccess.need(Action.ACTION_DELETE, request.getSubject()));
        return change(
                        access.context(),
                        table -> SchemaDeletion.decide(table, request),
                        leader -> SchemaServiceGrpc.newFutureStub(leader).deleteSchemas(request))
                .whenComplete((response, failure) -> refreshDueNanos = System.nanoTime());
    }

    private CompletableFuture<UpdateSchemaSettingsResponse> updateSettings(
            SchemaAccess access, UpdateSchemaSettingsRequest request) {
        String subject = request.getSubject();
        access.check(
                subject.isEmpty()
                        ? Need.cluster(Action.ACTION_ALTER)
                        : SchemaAccess.need(Action.ACTION_ALTER, subject));
        return change(
                access.context(),
                table -> SchemaSettingRules.update(table, request),
                leader -> SchemaServiceGrpc.newFutureStub(leader).updateSchemaSettings(request));
    }

    private CompletableFuture<MergeSchemasResponse> merge(SchemaAccess access, MergeSchemasRequest request) {
        access.check(Need.cluster(Action.ACTION_ALTER));
        return change(
                access.context(),
                table -> SchemaMerge.decide(table, request),
                leader -> SchemaServiceGrpc.newFutureStub(leader).mergeSchemas(request));
    }

    /** Any node answers a request that changes nothing. The others take turns at the leader, so that no node loses each race for the log. */
    private <R> CompletableFuture<R> change(
            RequestContext context,
            Function<SchemaTable, SchemaChange<R>> rule,
            Function<Channel, ListenableFuture<R>> atLeader) {
        Supplier<CompletableFuture<R>> here = () -> writing.run(context, () -> writer.write(context, rule));
        if (context.isForwarded()) {
            return store.current().thenCompose(loaded -> here.get());
        }
        return onCurrent(context, rule)
                .thenCompose(change -> change.records().isEmpty()
                        ? CompletableFuture.completedFuture(change.response())
                        : log.writable().thenCompose(group -> node.forwarder().run(context, group, here, atLeader)));
    }

    private CompletableFuture<GetSchemaSettingsResponse> settings(
            SchemaAccess access, GetSchemaSettingsRequest request) {
        if (!request.getSubject().isEmpty()) {
            access.check(SchemaAccess.need(Action.ACTION_DESCRIBE, request.getSubject()));
        }
        return store.current().thenApply(loaded -> SchemaSettingRules.get(loaded.table(), request.getSubject()));
    }

    private CompletableFuture<GetSchemaResponse> get(SchemaAccess access, GetSchemaRequest request) {
        Function<SchemaStore.Loaded, CompletableFuture<GetSchemaResponse>> answer = loaded -> {
            Supplier<GetSchemaResponse> query =
                    () -> SchemaQueries.get(new SchemaScope(loaded.table(), parser, access), request);
            return request.getView() == SchemaView.SCHEMA_VIEW_UNSPECIFIED
                    ? CompletableFuture.completedFuture(query.get())
                    : parsing.run(access.context(), query);
        };
        SchemaStore.Loaded known = store.known();
        if (known != null
                && request.getId() != 0
                && new SchemaScope(known.table(), parser, access)
                        .findReadable(request.getId())
                        .isPresent()) {
            return recent(known).thenCompose(answer);
        }
        return store.current().thenCompose(answer);
    }

    /** An id keeps its meaning, so a node needs no leader for one that it knows. It looks for deletions from time to time. */
    private CompletableFuture<SchemaStore.Loaded> recent(SchemaStore.Loaded known) {
        long now = System.nanoTime();
        if (now - refreshDueNanos < 0) {
            return CompletableFuture.completedFuture(known);
        }
        refreshDueNanos = now + REFRESH_NANOS;
        return store.current()
                .orTimeout(REFRESH_WAIT_MS, TimeUnit.MILLISECONDS)
                .exceptionallyAsync(failure -> known, node.executor());
    }

    private <Q, R> BiFunction<SchemaAccess, Q, CompletableFuture<R>> query(BiFunction<SchemaScope, Q, R> query) {
        return (access, request) ->
                onCurrent(access.context(), table -> query.apply(new SchemaScope(table, parser, access), request));
    }

    private <R> CompletableFuture<R> onCurrent(RequestContext context, Function<SchemaTable, R> work) {
        return store.current().thenCompose(loaded -> parsing.run(context, () -> work.apply(loaded.table())));
    }

    @Override
    public void close() {
        parsing.close();
        writing.close();
    }
}

package io.holdfast.node.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.DeleteSchemasRequest;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.GetSchemaRequest;
import io.holdfast.v1.GetSchemaResponse;
import io.holdfast.v1.ListSchemasRequest;
import io.holdfast.v1.ListSchemasResponse;
import io.holdfast.v1.RegisterSchemaRequest;
import io.holdfast.v1.SchemaDefinition;
import io.holdfast.v1.SchemaError;
import io.holdfast.v1.SchemaMode;
import io.holdfast.v1.SchemaSettings;
import io.holdfast.v1.SchemaVersion;
import io.holdfast.v1.UpdateSchemaSettingsRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** The store and the rules of one node, without threads. Its changes begin with what it has read so far, as if another node had just written. */
final class RegistryNode implements SchemaRights {
    final Set<String> hidden = new HashSet<>();
    final MemoryShare memory = MemoryShare.of(1 << 30);
    final SchemaStore store;
    Principal user = Principal.ofNode(1);
    boolean wasDiscarded;

    private final SchemaWriter writer;
    private final ParsedSchemas parser = new ParsedSchemas(MemoryShare.of(1 << 20), 1 << 20);
    private final SchemaIds ids = new SchemaIds(() -> "", () -> false, () -> wasDiscarded, new Random(1));

    RegistryNode(FakeSchemaLog log) {
        this(log, Long.MAX_VALUE);
    }

    RegistryNode(FakeSchemaLog log, long bytesMax) {
        store = new SchemaStore(log, memory, Runnable::run);
        writer = new SchemaWriter(store, new SchemaQuota(bytesMax, Principal::isNode));
    }

    /** Avro with single quotes. Each reference is to the latest version of the subject with its name. */
    static SchemaDefinition avro(String text, String... references) {
        SchemaDefinition.Builder definition = SchemaDefinition.newBuilder().setText(text.replace("'", "\""));
        Stream.of(references)
                .forEach(name -> definition.addReferencesBuilder().setName(name).setSubject(name));
        return definition.build();
    }

    /** They differ, and are all compatible. */
    static SchemaDefinition numbered(int number) {
        return avro("{'type':'fixed','name':'Id','size':1,'number':" + number + "}");
    }

    static void assertRefused(SchemaError error, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refusal -> assertThat(refusal.facts())
                                .as(refusal.message())
                                .containsEntry("schema_error", Integer.toString(error.getNumber())));
    }

    SchemaScope current() {
        return new SchemaScope(store.current().join().table(), parser, this);
    }

    <R> R write(Function<SchemaTable, SchemaChange<R>> rule) {
        return writer.write(RequestContext.ofNode(1).as(Caller.proven(user)), rule);
    }

    SchemaVersion register(String subject, SchemaDefinition definition) {
        return register(subject, definition, 0, 0);
    }

    SchemaVersion register(String subject, SchemaDefinition definition, int id, int version) {
        RegisterSchemaRequest request = RegisterSchemaRequest.newBuilder()
                .setSubject(subject)
                .setDefinition(definition)
                .setId(id)
                .setVersion(version)
                .build();
        return write(table -> SchemaRegistration.decide(new SchemaScope(table, parser, this), request, ids))
                .getSchema();
    }

    List<Integer> delete(String subject, boolean permanent) {
        return delete(DeleteSchemasRequest.newBuilder().setSubject(subject).setPermanent(permanent));
    }

    List<Integer> delete(String subject, int version, boolean permanent) {
        return delete(DeleteSchemasRequest.newBuilder()
                .setSubject(subject)
                .setVersion(version)
                .setPermanent(permanent));
    }

    private List<Integer> delete(DeleteSchemasRequest.Builder request) {
        return write(table -> SchemaDeletion.decide(table, request.build())).getVersionsList();
    }

    void purge(String subject) {
        delete(subject, false);
        delete(subject, true);
    }

    void configure(String subject, SchemaSettings.Builder settings) {
        write(table -> SchemaSettingRules.update(
                table,
                UpdateSchemaSettingsRequest.newBuilder()
                        .setSubject(subject)
                        .setSettings(settings)
                        .build()));
    }

    void setMode(String subject, SchemaMode mode) {
        configure(subject, SchemaSettings.newBuilder().setMode(mode));
    }

    SchemaVersion get(int id) {
        return SchemaQueries.get(
                        current(), GetSchemaRequest.newBuilder().setId(id).build())
                .getSchema();
    }

    GetSchemaResponse latest(String subject) {
        return SchemaQueries.get(
                current(),
                GetSchemaRequest.newBuilder()
                        .setSubject(subject)
                        .setResolveReferences(true)
                        .build());
    }

    /** Reads pages of two. */
    List<SchemaVersion> list(ListSchemasRequest.Builder request) {
        List<SchemaVersion> all = new ArrayList<>();
        do {
            ListSchemasResponse page =
                    SchemaLists.list(current(), request.setPageSize(2).build());
            all.addAll(page.getSchemasList());
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        return all;
    }

    @Override
    public boolean mayRead(String subject) {
        return !hidden.contains(subject);
    }

    @Override
    public void checkNamed(String subject) {
        checkFound(subject);
    }

    @Override
    public void checkFound(String subject) {
        if (!mayRead(subject)) {
            throw Refusal.of(ErrorReason.ERROR_REASON_PERMISSION_DENIED, "denied");
        }
    }
}

package io.holdfast.client;

import io.holdfast.client.grpc.SchemaMessages;
import io.holdfast.v1.CheckSchemaRequest;
import io.holdfast.v1.DeleteSchemasRequest;
import io.holdfast.v1.GetSchemaRequest;
import io.holdfast.v1.GetSchemaSettingsRequest;
import io.holdfast.v1.GetSchemaSettingsResponse;
import io.holdfast.v1.ListSchemasRequest;
import io.holdfast.v1.ListSchemasResponse;
import io.holdfast.v1.LookUpSchemaRequest;
import io.holdfast.v1.RegisterSchemaRequest;
import io.holdfast.v1.SchemaServiceGrpc;
import io.holdfast.v1.SchemaServiceGrpc.SchemaServiceBlockingStub;
import io.holdfast.v1.SchemaView;
import io.holdfast.v1.UpdateSchemaSettingsRequest;
import java.util.List;
import java.util.function.Function;

/**
 * The schema registry. A subject here is a named list of versions, such as {@code orders-value}. Methods block, try other nodes if one does
 * not answer, and throw {@link HoldfastException}: SCHEMA_NOT_FOUND for an unknown subject, version or id. Thread-safe.
 */
public final class SchemaAdmin {
    /** In place of the number of a version. */
    public static final int LATEST = 0;

    /** In place of a subject, for the settings of the whole registry. */
    public static final String REGISTRY = "";

    private static final int PAGE_SIZE = 1000;

    private final UnaryCalls calls;

    SchemaAdmin(UnaryCalls calls) {
        this.calls = calls;
    }

    /**
     * Adds a version, or returns the version of the subject that has this schema.
     *
     * @throws HoldfastException SCHEMA_CONFLICT if the schema is incompatible, and INVALID_REQUEST if it is invalid
     */
    public SchemaVersion register(String subject, SchemaDefinition definition) {
        return importVersion(subject, definition, 0, 0);
    }

    /** Adds a version with the numbers that it has in another registry. It needs {@link SchemaMode#IMPORT}, and can be repeated. */
    public SchemaVersion importVersion(String subject, SchemaDefinition definition, int id, int version) {
        RegisterSchemaRequest request = RegisterSchemaRequest.newBuilder()
                .setSubject(subject)
                .setDefinition(SchemaMessages.toProto(definition))
                .setId(id)
                .setVersion(version)
                .build();
        return SchemaMessages.fromProto(
                repeat(service -> service.registerSchema(request)).getSchema());
    }

    /** Why the subject would refuse the schema as its next version; empty if it is compatible. Stores nothing. */
    public List<SchemaIncompatibility> check(String subject, SchemaDefinition definition) {
        CheckSchemaRequest request = CheckSchemaRequest.newBuilder()
                .setSubject(subject)
                .setDefinition(SchemaMessages.toProto(definition))
                .build();
        return repeat(service -> service.checkSchema(request)).getIncompatibilitiesList().stream()
                .map(one -> new SchemaIncompatibility(one.getVersion(), one.getField(), one.getMessage()))
                .toList();
    }

    /** The version of the subject that has this schema. */
    public SchemaVersion lookUp(String subject, SchemaDefinition definition) {
        LookUpSchemaRequest request = LookUpSchemaRequest.newBuilder()
                .setSubject(subject)
                .setDefinition(SchemaMessages.toProto(definition))
                .build();
        return SchemaMessages.fromProto(
                repeat(service -> service.lookUpSchema(request)).getSchema());
    }

    /** @param version from 1, or {@link #LATEST} */
    public ResolvedSchema get(String subject, int version) {
        return resolve(GetSchemaRequest.newBuilder().setSubject(subject).setVersion(version));
    }

    /** A version with this id. It can be a softly deleted one. */
    public ResolvedSchema get(int id) {
        return resolve(GetSchemaRequest.newBuilder().setId(id));
    }

    private ResolvedSchema resolve(GetSchemaRequest.Builder which) {
        GetSchemaRequest request = which.setResolveReferences(true).build();
        return SchemaMessages.resolved(repeat(service -> service.getSchema(request)));
    }

    /** The text of a schema on several lines, for people. */
    public String indentedText(int id) {
        GetSchemaRequest request = GetSchemaRequest.newBuilder()
                .setId(id)
                .setView(SchemaView.SCHEMA_VIEW_INDENTED)
                .build();
        return repeat(service -> service.getSchema(request))
                .getSchema()
                .getDefinition()
                .getText();
    }

    /** The latest version of each subject that the user may see, by subject. Their texts are empty. */
    public List<SchemaVersion> subjects(boolean includeDeleted) {
        return list(ListSchemasRequest.newBuilder().setLatestOnly(true).setIncludeDeleted(includeDeleted));
    }

    /** The versions of a subject, the oldest first. Their texts are empty. */
    public List<SchemaVersion> versions(String subject, boolean includeDeleted) {
        return list(ListSchemasRequest.newBuilder().setSubject(subject).setIncludeDeleted(includeDeleted));
    }

    private List<SchemaVersion> list(ListSchemasRequest.Builder request) {
        request.setView(SchemaView.SCHEMA_VIEW_NO_TEXT).setPageSize(PAGE_SIZE);
        return calls.pages(
                        SchemaServiceGrpc::newBlockingStub,
                        (service, token) ->
                                service.listSchemas(request.setPageToken(token).build()),
                        ListSchemasResponse::getNextPageToken)
                .flatMap(page -> page.getSchemasList().stream())
                .map(SchemaMessages::fromProto)
                .toList();
    }

    /**
     * Deletes all versions of a subject. A permanent deletion also removes its settings.
     *
     * @param permanent false keeps the schemas readable by their ids. True removes versions that were deleted in that way
     * @return the numbers of the versions
     * @throws HoldfastException SCHEMA_CONFLICT if another schema refers to one of them
     */
    public List<Integer> deleteSubject(String subject, boolean permanent) {
        return delete(DeleteSchemasRequest.newBuilder()
                .setSubject(subject)
                .setPermanent(permanent)
                .build());
    }

    /** Like {@link #deleteSubject}, for one version. */
    public List<Integer> deleteVersion(String subject, int version, boolean permanent) {
        return delete(DeleteSchemasRequest.newBuilder()
                .setSubject(subject)
                .setVersion(version)
                .setPermanent(permanent)
                .build());
    }

    private List<Integer> delete(DeleteSchemasRequest request) {
        return List.copyOf(calls.once(SchemaServiceGrpc::newBlockingStub, service -> service.deleteSchemas(request))
                .getVersionsList());
    }

    /** What was set for a subject, or for the {@link #REGISTRY}. */
    public SchemaSettings settings(String subject) {
        return SchemaMessages.fromProto(readSettings(subject).getSettings());
    }

    /** What applies to a subject: its own settings, else those of the registry, else the defaults. */
    public SchemaSettings effectiveSettings(String subject) {
        return SchemaMessages.fromProto(readSettings(subject).getEffective());
    }

    private GetSchemaSettingsResponse readSettings(String subject) {
        GetSchemaSettingsRequest request =
                GetSchemaSettingsRequest.newBuilder().setSubject(subject).build();
        return repeat(service -> service.getSchemaSettings(request));
    }

    /** Sets the values that are not null, for a subject or for the {@link #REGISTRY}. */
    public void updateSettings(String subject, SchemaSettings settings) {
        updateSettings(subject, settings, false);
    }

    /** @param force permits {@link SchemaMode#IMPORT} although versions exist */
    public void updateSettings(String subject, SchemaSettings settings, boolean force) {
        update(UpdateSchemaSettingsRequest.newBuilder()
                .setSubject(subject)
                .setSettings(SchemaMessages.toProto(settings))
                .setForce(force)
                .build());
    }

    /** Removes the compatibility and {@code normalize} from the settings. */
    public void clearCompatibility(String subject) {
        update(UpdateSchemaSettingsRequest.newBuilder()
                .setSubject(subject)
                .setClearConfig(true)
                .build());
    }

    /** Removes the mode from the settings. */
    public void clearMode(String subject) {
        update(UpdateSchemaSettingsRequest.newBuilder()
                .setSubject(subject)
                .setClearMode(true)
                .build());
    }

    private void update(UpdateSchemaSettingsRequest request) {
        repeat(service -> service.updateSchemaSettings(request));
    }

    private <T> T repeat(Function<SchemaServiceBlockingStub, T> call) {
        return calls.repeat(SchemaServiceGrpc::newBlockingStub, call);
    }
}

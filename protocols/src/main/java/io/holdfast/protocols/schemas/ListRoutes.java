package io.holdfast.protocols.schemas;

import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.v1.ListSchemasRequest;
import io.holdfast.v1.SchemaView;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import tools.jackson.databind.node.IntNode;
import tools.jackson.databind.node.StringNode;

/** The routes that answer with an array. Each is a selection of versions, and a part of each version. */
final class ListRoutes {
    /** Tools ask for the subjects of all contexts, or of the default one. That is the only one here. */
    private static final Pattern CONTEXT = Pattern.compile("^:[*.]:");

    private ListRoutes() {}

    static CompletableFuture<Response> schemas(RegistryCall call) {
        return VersionArray.read(
                call, withPrefix(call).setLatestOnly(call.flag("latestOnly")).setView(call.view()), SchemaJson::of);
    }

    static CompletableFuture<Response> subjects(RegistryCall call) {
        return VersionArray.read(
                call, withPrefix(call).setLatestOnly(true), version -> StringNode.valueOf(version.getSubject()));
    }

    static CompletableFuture<Response> versions(RegistryCall call) {
        return VersionArray.read(
                call, withoutText().setSubject(call.subject()), version -> IntNode.valueOf(version.getVersion()));
    }

    static CompletableFuture<Response> subjectsOfId(RegistryCall call) {
        return VersionArray.read(call, withId(call), version -> StringNode.valueOf(version.getSubject()));
    }

    static CompletableFuture<Response> versionsOfId(RegistryCall call) {
        return VersionArray.read(call, withId(call), SchemaJson::subjectAndVersion);
    }

    static CompletableFuture<Response> referrers(RegistryCall call) {
        return VersionArray.read(
                call,
                withoutText().setReferencedSubject(call.subject()).setReferencedVersion(call.version()),
                version -> IntNode.valueOf(version.getId()));
    }

    private static ListSchemasRequest.Builder withPrefix(RegistryCall call) {
        return withoutText()
                .setSubjectPrefix(
                        CONTEXT.matcher(call.parameter("subjectPrefix")).replaceFirst(""));
    }

    private static ListSchemasRequest.Builder withId(RegistryCall call) {
        return withoutText()
                .setId(call.id())
                .setSubject(CONTEXT.matcher(call.parameter("subject")).replaceFirst(""));
    }

    private static ListSchemasRequest.Builder withoutText() {
        return ListSchemasRequest.newBuilder().setView(SchemaView.SCHEMA_VIEW_NO_TEXT);
    }
}

package io.holdfast.node.schema;

import com.google.common.collect.Comparators;
import com.google.common.primitives.Ints;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.SchemaRow;
import io.holdfast.internal.v1.SchemaVersionRow;
import io.holdfast.node.request.Page;
import io.holdfast.v1.ListSchemasRequest;
import io.holdfast.v1.ListSchemasResponse;
import io.holdfast.v1.SchemaVersion;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Answers ListSchemas. The token of a page is VERSION/SUBJECT of the last version before it. */
final class SchemaLists {
    private static final int PAGE_BYTES = 1 << 20;

    private SchemaLists() {}

    static ListSchemasResponse list(SchemaScope scope, ListSchemasRequest request) {
        SchemaTable table = scope.table();
        String subject = request.getSubject();
        checkNames(scope, request);
        VersionKey start = Comparators.max(
                position(request.getPageToken()),
                VersionKey.startOf(subject.isEmpty() ? request.getSubjectPrefix() : subject));
        Iterator<SchemaVersionRow> rows = candidates(table, request, start)
                .takeWhile(row -> row.getSubject().startsWith(request.getSubjectPrefix())
                        && (subject.isEmpty() || subject.equals(row.getSubject())))
                .filter(row -> request.getIncludeDeleted() || !row.getDeleted())
                .filter(row -> scope.rights().mayRead(row.getSubject()))
                .filter(request.getLatestOnly() ? isLatest(table) : row -> true)
                .iterator();
        ListSchemasResponse.Builder page = ListSchemasResponse.newBuilder();
        long bytes = 0;
        String token = "";
        while (rows.hasNext() && page.getSchemasCount() < Page.size(request.getPageSize()) && bytes < PAGE_BYTES) {
            SchemaVersionRow row = rows.next();
            token = (request.getLatestOnly() ? Integer.MAX_VALUE : row.getVersion()) + "/" + row.getSubject();
            SchemaRow schema = table.findSchema(row.getId());
            if (schema != null && schema.hasDefinition()) { // unless it was removed meanwhile
                SchemaVersion shown = scope.show(row, schema, request.getView());
                page.addSchemas(shown);
                bytes += shown.getSerializedSize();
            }
        }
        return page.setNextPageToken(rows.hasNext() ? token : "").build();
    }

    private static void checkNames(SchemaScope scope, ListSchemasRequest request) {
        Stream.of(request.getSubject(), request.getReferencedSubject())
                .filter(subject -> !subject.isEmpty())
                .forEach(scope.rights()::checkNamed);
        if (request.getId() != 0) {
            scope.readableVersion(request.getId());
        } else if (!request.getSubject().isEmpty()
                && request.getReferencedSubject().isEmpty()) {
            scope.table().checkExists(request.getSubject(), request.getIncludeDeleted());
        }
    }

    private static VersionKey position(String token) {
        int slash = token.indexOf('/');
        Integer version = Ints.tryParse(token.isEmpty() ? "0" : token.substring(0, Math.max(0, slash)));
        if (version == null) {
            throw Refusal.invalid("send the page_token of the page before, or none");
        }
        return new VersionKey(token.substring(slash + 1), version);
    }

    private static Stream<SchemaVersionRow> candidates(
            SchemaTable table, ListSchemasRequest request, VersionKey start) {
        int id = request.getId();
        if (request.getReferencedSubject().isEmpty()) {
            return table.versionsAfter(start, id);
        }
        SchemaVersionRow target =
                table.version(new VersionKey(request.getReferencedSubject(), request.getReferencedVersion()), true);
        return table.referrers(VersionKey.of(target)).stream()
                .filter(row ->
                        (id == 0 || id == row.getId()) && VersionKey.of(row).compareTo(start) > 0)
                .sorted(Comparator.comparing((SchemaVersionRow row) -> VersionKey.of(row)));
    }

    /** Decides once for each subject, so that a concurrent registration does not list it twice. */
    private static Predicate<SchemaVersionRow> isLatest(SchemaTable table) {
        Map<String, Integer> latest = new HashMap<>();
        return row -> row.getVersion()
                == latest.computeIfAbsent(row.getSubject(), subject -> {
                    SchemaVersionRow found = table.findVersion(VersionKey.startOf(subject), true);
                    return found == null ? 0 : found.getVersion();
                });
    }
}

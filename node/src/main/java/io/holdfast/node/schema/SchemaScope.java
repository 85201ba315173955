package io.holdfast.node.schema;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.holdfast.internal.v1.SchemaRow;
import io.holdfast.internal.v1.SchemaVersionRow;
import io.holdfast.node.schema.format.ParsedSchema;
import io.holdfast.node.schema.format.SchemaLimits;
import io.holdfast.v1.SchemaDefinition;
import io.holdfast.v1.SchemaFormat;
import io.holdfast.v1.SchemaReference;
import io.holdfast.v1.SchemaVersion;
import io.holdfast.v1.SchemaView;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The registry as one request sees it. It resolves ids and references with the rights of the caller. */
record SchemaScope(SchemaTable table, ParsedSchemas parser, SchemaRights rights) {

    /**
     * A valid schema of a request.
     *
     * @param row what a registration would store, without an id
     */
    record Draft(SchemaRow row, ParsedSchema parsed, boolean isNormalized) {
        boolean matches(SchemaRow stored) {
            return row.getFingerprint().equals(isNormalized ? stored.getNormalFingerprint() : stored.getFingerprint());
        }
    }

    Draft draft(String subject, SchemaDefinition given, boolean normalize) {
        return draft(given, normalize || table.effective(subject).getNormalize());
    }

    Draft draft(SchemaDefinition given, boolean normalizes) {
        checkReferenceCount(given.getReferencesCount());
        SchemaFormat format = given.getFormatValue() == 0 ? SchemaFormat.SCHEMA_FORMAT_AVRO : given.getFormat();
        if (format == SchemaFormat.UNRECOGNIZED) {
            throw SchemaRefusals.invalid("this version does not know its format");
        }
        List<Link> links = given.getReferencesList().stream()
                .map(reference -> new Link(reference.getName(), target(reference, format)))
                .toList();
        ParsedSchema parsed = parseReadable(row(format, given.getText(), links));
        SchemaRow normal = row(
                format,
                parsed.normalizedText(),
                links.stream().sorted(Comparator.comparing(Link::name)).toList());

        SchemaRow stored = normalizes ? normal : row(format, parsed.text(), links);
        return new Draft(
                stored.toBuilder()
                        .setFingerprint(fingerprint(stored))
                        .setNormalFingerprint(fingerprint(normal))
                        .build(),
                parsed,
                normalizes);
    }

    private record Link(String name, SchemaVersionRow target) {}

    private SchemaVersionRow target(SchemaReference reference, SchemaFormat format) {
        if (reference.getName().isEmpty() || reference.getName().length() > VersionKey.NAME_CHARS_MAX) {
            throw SchemaRefusals.invalid(
                    "a reference needs a name of 1 to " + VersionKey.NAME_CHARS_MAX + " characters");
        }
        rights.checkNamed(reference.getSubject());
        VersionKey key = VersionKey.of(reference);
        SchemaVersionRow target = table.findVersion(key, true);
        if (target == null) {
            throw SchemaRefusals.invalid("it refers to " + key + ", which does not exist");
        }
        if (table.schema(target.getId()).getDefinition().getFormat() != format) {
            throw SchemaRefusals.invalid("it refers to " + key + ", which has another format");
        }
        return target;
    }

    private static SchemaRow row(SchemaFormat format, String text, List<Link> links) {
        SchemaRow.Builder row = SchemaRow.newBuilder();
        SchemaDefinition.Builder definition =
                SchemaDefinition.newBuilder().setFormat(format).setText(text);
        for (Link link : links) {
            definition
                    .addReferencesBuilder()
                    .setName(link.name)
                    .setSubject(link.target.getSubject())
                    .setVersion(link.target.getVersion());
            row.addReferenceIds(link.target.getId());
        }
        return row.setDefinition(definition).build();
    }

    private static ByteString fingerprint(SchemaRow row) {
        return ByteString.copyFrom(Hashing.sha256().hashBytes(row.toByteArray()).asBytes());
    }

    /** The rules for a new version. Other registries have fewer, so imports are exempt. */
    void checkNew(Draft draft) {
        draft.parsed.checkNew();
        for (SchemaReference reference : draft.row.getDefinition().getReferencesList()) {
            if (table.findVersion(VersionKey.of(reference), false) == null) {
                throw SchemaRefusals.invalid("it refers to " + VersionKey.of(reference) + ", which is deleted");
            }
        }
        Map<String, ByteString> meanings = new HashMap<>();
        resolve(draft.row, (reference, target) -> {
            ByteString other = meanings.put(reference.getName(), target.getNormalFingerprint());
            if (other != null && !other.equals(target.getNormalFingerprint())) {
                throw SchemaRefusals.invalid("its direct and indirect references have two schemas with the name '"
                        + reference.getName() + "'");
            }
        });
    }

    /** The latest version of a subject that has this schema; a deleted one only if there is no other. */
    Optional<SchemaVersionRow> versionOf(String subject, Draft draft) {
        return table.equivalents(draft.row).stream()
                .filter(draft::matches)
                .flatMap(schema -> Stream.ofNullable(table.versionWithId(subject, schema.getId())))
                .max(Comparator.comparing((SchemaVersionRow row) -> !row.getDeleted())
                        .thenComparingInt(SchemaVersionRow::getVersion));
    }

    /** A version with this id that the caller may read. */
    Optional<SchemaVersionRow> findReadable(int id) {
        return table.versionsAfter(VersionKey.startOf(""), id)
                .filter(row -> rights.mayRead(row.getSubject()))
                .findFirst();
    }

    SchemaVersionRow readableVersion(int id) {
        SchemaVersionRow found = findReadable(id)
                .or(() -> table.versionsAfter(VersionKey.startOf(""), id).findFirst())
                .orElseThrow(
                        () -> table.findSchema(id) == null ? SchemaRefusals.noId(id) : SchemaRefusals.removedId(id));
        rights.checkFound(found.getSubject());
        return found;
    }

    /** The texts of direct and indirect references by name, dependencies first. The caller must be permitted to read them all. */
    Map<String, String> readableReferences(SchemaRow row) {
        return resolve(row, (reference, target) -> rights.checkFound(reference.getSubject()));
    }

    /** For uses that reveal parts of the references, such as the names of their fields. */
    ParsedSchema parseReadable(SchemaRow row) {
        return parser.parse(row.getDefinition(), readableReferences(row));
    }

    /** For uses that do not show the references to the caller. */
    ParsedSchema parse(SchemaRow row) {
        return parser.parse(row.getDefinition(), resolve(row, (reference, target) -> {}));
    }

    private Map<String, String> resolve(SchemaRow row, BiConsumer<SchemaReference, SchemaRow> check) {
        Map<String, String> texts = new LinkedHashMap<>();
        resolve(row, check, new HashSet<>(), texts);
        return texts;
    }

    /** Of several references with one name, the first counts. */
    private void resolve(
            SchemaRow row, BiConsumer<SchemaReference, SchemaRow> check, Set<String> names, Map<String, String> texts) {
        for (int i = 0; i < row.getReferenceIdsCount(); i++) {
            SchemaReference reference = row.getDefinition().getReferences(i);
            SchemaRow target = table.schema(row.getReferenceIds(i));
            check.accept(reference, target);
            if (names.add(reference.getName())) {
                checkReferenceCount(names.size());
                resolve(target, check, names, texts);
                texts.put(reference.getName(), target.getDefinition().getText());
            }
        }
    }

    private static void checkReferenceCount(int count) {
        if (count > SchemaLimits.REFERENCES_MAX) {
            throw SchemaRefusals.invalid(
                    "it has more than " + SchemaLimits.REFERENCES_MAX + " direct and indirect references");
        }
    }

    SchemaVersion show(SchemaVersionRow version, SchemaView view) {
        return show(version, table.schema(version.getId()), view);
    }

    SchemaVersion show(SchemaVersionRow version, SchemaRow row, SchemaView view) {
        String text = switch (view) {
            case SCHEMA_VIEW_INDENTED -> parse(row).indentedText();
            case SCHEMA_VIEW_SERIALIZED ->
                row.getDefinition().getFormat() == SchemaFormat.SCHEMA_FORMAT_PROTOBUF
                        ? parse(row).serializedText()
                        : row.getDefinition().getText();
            case SCHEMA_VIEW_FRAMED -> parseReadable(row).framedText();
            case SCHEMA_VIEW_NO_TEXT -> "";
            default -> row.getDefinition().getText();
        };
        return message(version, row.getDefinition().toBuilder().setText(text).build());
    }

    static SchemaVersion message(SchemaVersionRow version, SchemaDefinition definition) {
        return SchemaVersion.newBuilder()
                .setSubject(version.getSubject())
                .setVersion(version.getVersion())
                .setId(version.getId())
                .setDeleted(version.getDeleted())
                .setDefinition(definition)
                .build();
    }
}

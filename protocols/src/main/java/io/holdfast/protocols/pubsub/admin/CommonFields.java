package io.holdfast.protocols.pubsub.admin;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Page;
import io.holdfast.node.request.UpdateMask;
import io.holdfast.protocols.pubsub.resource.PubSubErrors;
import io.holdfast.protocols.pubsub.resource.ResourceName;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ItemError;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The fields that Pub/Sub's requests for topics, subscriptions and snapshots share: labels, update masks and pages. Throws {@link Refusal}s. */
final class CommonFields {
    private static final String LETTER = "\\p{Ll}\\p{Lo}";
    private static final Pattern LABEL_VALUE = Pattern.compile("[" + LETTER + "\\p{N}_-]*");
    private static final Pattern LABEL_KEY = Pattern.compile("[" + LETTER + "]" + LABEL_VALUE);

    private CommonFields() {}

    /** Checks the characters. The core limits the sizes. */
    static Map<String, String> labels(Map<String, String> labels) {
        labels.forEach((key, value) -> {
            if (!LABEL_KEY.matcher(key).matches() || !LABEL_VALUE.matcher(value).matches()) {
                throw Refusal.invalid(
                        "use only lower-case letters, digits, _ and - in labels, and begin each key with a"
                                + " letter: the label '" + key + "' is invalid");
            }
        });
        return labels;
    }

    /** The fields at the top level that an update changes. */
    static Set<String> maskedFields(FieldMask mask, Class<? extends Message> type, Set<String> mutable) {
        UpdateMask.check(mask, type);
        Set<String> fields = new LinkedHashSet<>();
        for (String path : mask.getPathsList()) {
            String field = path.split("\\.", 2)[0];
            if (!mutable.contains(field)) {
                throw Refusal.invalid("remove " + field + " from update_mask: it cannot be changed");
            }
            fields.add(field);
        }
        return fields;
    }

    /** The mask that turns some settings into others. */
    static FieldMask difference(Message before, Message after) {
        FieldMask.Builder mask = FieldMask.newBuilder();
        for (FieldDescriptor field : before.getDescriptorForType().getFields()) {
            if (!before.getField(field).equals(after.getField(field))
                    || (field.hasPresence() && before.hasField(field) != after.hasField(field))) {
                mask.addPaths(field.getName());
            }
        }
        return mask.build();
    }

    /** Repeats an update that has read a resource, until no other change comes between. The deadline of the request ends the attempts. */
    static <T> CompletableFuture<T> untilUnchanged(Supplier<CompletableFuture<T>> attempt) {
        return attempt.get()
                .exceptionallyCompose(failure -> is(failure, ErrorReason.ERROR_REASON_VERSION_MISMATCH)
                        ? untilUnchanged(attempt)
                        : CompletableFuture.failedFuture(failure));
    }

    /** Makes the refusal of a name that is in use show the name that the client knows. */
    static <T> CompletableFuture<T> creating(ResourceName name, ErrorReason exists, CompletableFuture<T> creation) {
        return creation.exceptionallyCompose(
                failure -> CompletableFuture.failedFuture(is(failure, exists) ? PubSubErrors.exists(name) : failure));
    }

    /** Makes the refusal of an unknown name show the name that the client knows. */
    static <T> CompletableFuture<T> finding(ResourceName name, ErrorReason notFound, CompletableFuture<T> call) {
        return call.exceptionallyCompose(failure ->
                CompletableFuture.failedFuture(is(failure, notFound) ? PubSubErrors.notFound(name) : failure));
    }

    /** Pub/Sub has no partitions, so the failure of one is that of the request. */
    static <T> List<T> whole(List<T> partitions, Function<T, ItemError> errorOf) {
        for (T partition : partitions) {
            ItemError error = errorOf.apply(partition);
            if (!error.equals(ItemError.getDefaultInstance())) {
                throw Errors.refusal(error);
            }
        }
        return partitions;
    }

    private static boolean is(Throwable failure, ErrorReason reason) {
        return FutureFailures.of(failure) instanceof Refusal refusal && refusal.reason() == reason;
    }

    /** A page in the order of the names. */
    static <T extends Message> Page<T> page(Stream<T> all, Function<T, String> name, int size, String token) {
        if (size < 0) {
            throw Refusal.invalid("use a page_size of 0 or more, not " + size);
        }
        if (!token.isEmpty() && !token.startsWith("projects/")) {
            throw Refusal.invalid("use the next_page_token of the page before: this page_token is invalid");
        }
        return Page.of(all.sorted(Comparator.comparing(name)).toList(), name, size, token);
    }

    static Page<String> pageOfNames(Stream<ResourceName> all, int size, String token) {
        Page<StringValue> page =
                page(all.map(name -> StringValue.of(name.toString())), StringValue::getValue, size, token);
        return new Page<>(page.items().stream().map(StringValue::getValue).toList(), page.nextToken());
    }
}

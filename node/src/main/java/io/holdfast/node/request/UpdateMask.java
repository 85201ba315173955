package io.holdfast.node.request;

import com.google.protobuf.FieldMask;
import com.google.protobuf.Message;
import com.google.protobuf.util.FieldMaskUtil;
import com.google.protobuf.util.FieldMaskUtil.MergeOptions;
import io.holdfast.consensus.Refusal;
import io.holdfast.v1.ErrorReason;
import java.util.Map;

/** The settings that an update changes, and the version that it is meant for. Any thread. */
public final class UpdateMask {
    private static final MergeOptions REPLACE = new MergeOptions()
            .setReplaceMessageFields(true)
            .setReplacePrimitiveFields(true)
            .setReplaceRepeatedFields(true);

    private UpdateMask() {}

    /** @throws Refusal if the mask is empty or names a field that the settings do not have */
    public static void check(FieldMask mask, Class<? extends Message> settings) {
        if (mask.getPathsCount() == 0) {
            throw Refusal.invalid("name the settings to change in update_mask");
        }
        for (String path : mask.getPathsList()) {
            if (!FieldMaskUtil.isValid(settings, path)) {
                throw Refusal.invalid("name fields of " + settings.getSimpleName()
                        + " in update_mask: it has no field '" + path + "'");
            }
        }
    }

    /** Sets the fields that the mask names to their new values. A field without a new value is cleared. */
    public static void apply(FieldMask mask, Message changes, Message.Builder settings) {
        FieldMaskUtil.merge(mask, changes, settings, REPLACE);
    }

    /**
     * The refusal of an update that was meant for another version.
     *
     * @param kind such as "topic"
     * @param name of the resource, as the message shows it
     */
    public static Refusal versionMismatch(String kind, String name, long version, long expected) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_VERSION_MISMATCH,
                "read the " + kind + " again before you change it: " + name + " has version " + version + ", not "
                        + expected,
                Map.of("version", Long.toString(version)));
    }
}

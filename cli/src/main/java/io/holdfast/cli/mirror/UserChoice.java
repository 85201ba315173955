package io.holdfast.cli.mirror;

import io.holdfast.cli.Output;
import io.holdfast.cli.copy.OriginalUsers;
import io.holdfast.cli.copy.UserCopy;
import io.holdfast.cli.security.Grantees;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.Grantee;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a mirror copies of the users of its source. */
enum UserChoice {
    NONE,
    WITHOUT_SECRETS,
    WITH_SECRETS;

    /** From the options of a command. Fails at once if the clusters cannot do it. */
    static UserChoice of(boolean users, boolean secrets, MirrorSource source, HoldfastClient target) {
        if (!users) {
            if (secrets) {
                throw new IllegalArgumentException("add --users: --secrets belong to them");
            }
            return NONE;
        }
        HoldfastClient other = source.client();
        if (other == null) {
            throw new IllegalArgumentException(
                    "leave out --users, and write them into a file for holdfast apply: a mirror copies only those of Holdfast");
        }
        if (secrets) {
            checkEncrypted(other, target);
        }
        return secrets ? WITH_SECRETS : WITHOUT_SECRETS;
    }

    private static void checkEncrypted(HoldfastClient source, HoldfastClient target) {
        if (!source.security().isEncrypted() || !target.security().isEncrypted()) {
            throw new IllegalArgumentException(
                    "give certificates for both clusters: secrets are copied only over encrypted connections");
        }
    }

    /** Fails now if a later copy would be refused. */
    void checkPossible(MirrorSource source, HoldfastClient target) {
        HoldfastClient other = source.client();
        if (other != null && this != NONE) {
            if (this == WITH_SECRETS) {
                checkEncrypted(other, target);
            }
            Grantees.read(other, this == WITH_SECRETS);
        }
    }

    /** What the target has got from this source so far, as far as the caller may see. */
    static UserChoice asCopied(MirrorSource source, HoldfastClient target) {
        HoldfastClient other = source.client();
        if (other == null) {
            return NONE;
        }
        String cluster = other.cluster().describe().id();
        List<Grantee> copies;
        try {
            copies = Grantees.read(target, false).values().stream()
                    .filter(one -> one.source().equals(cluster))
                    .toList();
        } catch (HoldfastException e) {
            if (e.reason() != ErrorReason.PERMISSION_DENIED) {
                throw e;
            }
            return NONE;
        }
        if (copies.stream()
                .map(Grantee::account)
                .anyMatch(one -> one != null && one.secrets().areCopied())) {
            return WITH_SECRETS;
        }
        return copies.isEmpty() ? NONE : WITHOUT_SECRETS;
    }

    /** Call it after a promotion. It has succeeded, so a failure here is only reported. */
    static void detach(HoldfastClient target) {
        try {
            if (target.security().mayChangeUsers()) {
                UserCopy.detach(target);
            }
        } catch (HoldfastException e) {
            Output.error(
                    "run holdfast mirror promote --force for a promoted topic, or a later promotion resets the copied users: "
                            + e.getMessage());
        }
    }

    /** Null if they are not copied. */
    @Nullable
    OriginalUsers read(HoldfastClient source) {
        return this == NONE
                ? null
                : new OriginalUsers(
                        source.cluster().describe().id(),
                        Grantees.read(source, false),
                        this == WITH_SECRETS ? () -> Grantees.read(source, true) : null);
    }
}

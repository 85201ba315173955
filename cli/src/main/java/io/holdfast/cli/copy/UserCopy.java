package io.holdfast.cli.copy;

import io.holdfast.cli.security.Grantees;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.Grantee;
import io.holdfast.client.Grantee.Account;
import io.holdfast.client.Grantee.Secrets;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirrorStatus;
import io.holdfast.consensus.metadata.Users;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies users, roles and their permissions. Each copy is marked with its source, and only such copies are changed again: the target keeps
 * its own administrators. Only a live original deletes some.
 */
public final class UserCopy {
    /**
     * Before the id of the source, in the copies of a restore and after a promotion. Only a mirror that is asked for users follows their
     * originals.
     */
    private static final String RESTORED = "backup:";

    /** Logins and administrators can change a user meanwhile. */
    private static final int DETACH_ATTEMPTS = 10;

    private final HoldfastClient target;
    private final String targetId;
    private final OriginalUsers original;
    private final boolean isLive;
    private final SortedMap<String, Grantee> present;

    /** @param wanted null to delete it */
    public record Change(
            String name,
            @Nullable Grantee present,
            @Nullable Grantee wanted) {}

    public UserCopy(HoldfastClient target, OriginalUsers original, boolean isLive) {
        this.target = target;
        this.targetId = target.cluster().describe().id();
        this.original = original;
        this.isLive = isLive;
        this.present = Grantees.read(target, false);
    }

    /** Detaches the copies of each cluster that no topic follows any more. Otherwise a later promotion would undo changes of them. */
    public static void detach(HoldfastClient target) {
        for (int attempt = 1; ; attempt++) {
            try {
                detachOnce(target);
                return;
            } catch (HoldfastException e) {
                if (e.reason() != ErrorReason.VERSION_MISMATCH || attempt == DETACH_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static void detachOnce(HoldfastClient target) {
        List<String> followed = target.mirrors().list().stream()
                .filter(MirrorStatus::isReadOnly)
                .map(MirrorStatus::source)
                .toList();
        for (Grantee one : Grantees.read(target, false).values()) {
            String cluster = one.source();
            if (!cluster.isEmpty()
                    && !cluster.startsWith(RESTORED)
                    && followed.stream().noneMatch(source -> source.startsWith(cluster + "/"))) {
                Grantees.write(
                        target, one, new Grantee(one.name(), one.permissions(), one.account(), RESTORED + cluster));
            }
        }
    }

    /** Returns how many users and roles it has changed. A refusal of one holds up no other. */
    long run(CopyFailures failures, Consumer<String> notes, Runnable beforeChange) {
        List<Change> changes = changes(original.grantees(), notes);
        Supplier<SortedMap<String, Grantee>> withSecrets = original.withSecrets();
        if (withSecrets != null && changes.stream().anyMatch(UserCopy::needsSecrets)) {
            changes = changes(withSecrets.get(), notes);
        }
        for (Change change : changes) {
            beforeChange.run();
            failures.attempt(CopyFailures.NO_TOPIC, Grantees.text(change.name), () -> write(change));
        }
        return changes.size();
    }

    /** @param notes gets what stays different */
    public List<Change> changes(Consumer<String> notes) {
        return changes(original.grantees(), notes);
    }

    /** Deletions come first, because the users of identity providers are limited. */
    private List<Change> changes(SortedMap<String, Grantee> originals, Consumer<String> notes) {
        List<Change> changes = new ArrayList<>();
        boolean isReturn = originals.values().stream().anyMatch(this::cameFromTarget);
        present.forEach((name, here) -> {
            if (isLive && !originals.containsKey(name)) {
                if (isCopy(here)) {
                    changes.add(new Change(name, here, null));
                } else if (isReturn) {
                    notes.accept("check " + Grantees.text(name) + ": the source lacks it, and may have deleted it");
                }
            }
        });
        originals.forEach((name, there) -> {
            Grantee here = present.get(name);
            if (here == null || isCopy(here) || cameFromTarget(there) || haveSameProvider(here, there)) {
                Grantee wanted = copy(withoutWiderRoles(there, originals, notes), here);
                if (!wanted.equals(here)) {
                    changes.add(new Change(name, here, wanted));
                }
            } else if (!Grantees.haveSameAccess(here, there) || lacksSecrets(here, there)) {
                notes.accept("left out " + Grantees.text(name)
                        + ": the cluster has its own, which differs. Delete that one to get the copy");
            }
        });
        return changes;
    }

    /**
     * The target's own role of the same name can permit more than the original did. The roles of a provider's user stay: its next token
     * would give them anyway.
     */
    private Grantee withoutWiderRoles(Grantee there, SortedMap<String, Grantee> originals, Consumer<String> notes) {
        Account user = there.account();
        if (user == null || !user.issuer().isEmpty() || cameFromTarget(there)) {
            return there;
        }
        List<String> roles = new ArrayList<>();
        for (String role : user.roles()) {
            if (!role.equals(Users.ADMINISTRATOR) && isWiderHere(Grantee.ROLE + role, originals)) {
                notes.accept("left out the role " + role + " of " + Grantees.text(there.name())
                        + ": the cluster has its own role with this name, which permits more");
            } else {
                roles.add(role);
            }
        }
        Account narrowed =
                new Account(roles, user.limits(), user.issuer(), user.tokenIssued(), user.secrets(), user.version());
        return new Grantee(there.name(), there.permissions(), narrowed, there.source());
    }

    private boolean isWiderHere(String role, SortedMap<String, Grantee> originals) {
        Grantee here = present.get(role);
        Grantee there = originals.get(role);
        if (here == null || isCopy(here) || (there != null && cameFromTarget(there))) {
            return false;
        }
        return there == null
                ? !here.permissions().isEmpty()
                : !there.permissions().containsAll(here.permissions());
    }

    private boolean isCopy(Grantee here) {
        return clusterOf(here).equals(original.cluster());
    }

    private static String clusterOf(Grantee grantee) {
        return grantee.source().startsWith(RESTORED) ? grantee.source().substring(RESTORED.length()) : grantee.source();
    }

    private String mark() {
        return (isLive ? "" : RESTORED) + original.cluster();
    }

    /** After a promotion, the former source follows its copy. */
    private boolean cameFromTarget(Grantee there) {
        return isLive && clusterOf(there).equals(targetId);
    }

    /** A login at the target can create such a user before the copy does. */
    private static boolean haveSameProvider(Grantee here, Grantee there) {
        String issuer = account(here).issuer();
        return !issuer.isEmpty() && issuer.equals(account(there).issuer());
    }

    private boolean lacksSecrets(Grantee here, Grantee there) {
        String id = account(there).secrets().id();
        return original.withSecrets() != null
                && !id.isEmpty()
                && !id.equals(account(here).secrets().id());
    }

    private static Account account(@Nullable Grantee grantee) {
        return Objects.requireNonNullElse(grantee == null ? null : grantee.account(), Account.NEW);
    }

    private Grantee copy(Grantee there, @Nullable Grantee here) {
        Account from = there.account();
        if (from == null) {
            return new Grantee(there.name(), there.permissions(), null, mark());
        }
        Account to = account(here);
        boolean hasNewerToken = here != null
                && haveSameProvider(here, there)
                && to.tokenIssued().isAfter(from.tokenIssued());
        Account ofRoles = hasNewerToken ? to : from;
        return new Grantee(
                there.name(),
                there.permissions(),
                new Account(
                        ofRoles.roles(),
                        from.limits(),
                        from.issuer(),
                        ofRoles.tokenIssued(),
                        cameFromTarget(there) && keepsOwnSecrets(to, from) ? to.secrets() : secrets(from, to.secrets()),
                        to.version()),
                mark());
    }

    /** Whether the former source has secrets of its own that its copy never got. */
    private static boolean keepsOwnSecrets(Account former, Account copy) {
        return copy.secrets().id().isEmpty()
                && !copy.secrets().areCopied()
                && !former.secrets().areCopied();
    }

    /** Copied secrets that no longer follow their original are removed, because it may revoke them. */
    private Secrets secrets(Account from, Secrets to) {
        if (original.withSecrets() != null) {
            String id = from.secrets().id();
            return new Secrets(
                    id, true, id.equals(to.id()) ? null : from.secrets().hashes());
        }
        return to.areCopied() || (!from.issuer().isEmpty() && !to.id().isEmpty()) ? new Secrets("", false, "") : to;
    }

    private static boolean needsSecrets(Change change) {
        return change.wanted != null
                && !account(change.wanted)
                        .secrets()
                        .id()
                        .equals(account(change.present).secrets().id());
    }

    private void write(Change change) {
        if (change.wanted != null) {
            Grantees.write(target, change.present, change.wanted);
        } else if (change.name.startsWith(Grantee.ROLE)) {
            Grantees.write(target, change.present, new Grantee(change.name, Set.of(), null, ""));
        } else {
            target.security().deleteUser(change.name);
        }
    }
}

package io.holdfast.cli.security;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.holdfast.client.ExportedPage;
import io.holdfast.client.Grantee;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Permission;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads the users and roles of a cluster, and makes one of them as a file or a copy wants it. */
public final class Grantees {
    private static final int PERMISSIONS_PER_CALL = 1_000;

    private Grantees() {}

    /** By name. */
    public static SortedMap<String, Grantee> read(HoldfastClient client, boolean withSecrets) {
        SortedMap<String, Grantee> all = new TreeMap<>();
        String token = "";
        do {
            ExportedPage page = client.security().exportGrantees(withSecrets, token);
            page.items().stream().map(Grantee::decode).forEach(one -> all.put(one.name(), one));
            token = page.nextPage();
        } while (!token.isEmpty());
        return all;
    }

    /** Such as {@code user anna} or {@code role support}. */
    public static String text(String grantee) {
        return grantee.startsWith(Grantee.ROLE)
                ? "role " + grantee.substring(Grantee.ROLE.length())
                : "user " + grantee;
    }

    /** Whether both may do the same, with the same limits. The tokens of an identity provider decide the roles of its users. */
    public static boolean haveSameAccess(Grantee first, Grantee second) {
        Grantee.Account one = Objects.requireNonNullElse(first.account(), Grantee.Account.NEW);
        Grantee.Account other = Objects.requireNonNullElse(second.account(), Grantee.Account.NEW);
        return first.permissions().equals(second.permissions())
                && one.limits().equals(other.limits())
                && one.issuer().equals(other.issuer())
                && (!one.issuer().isEmpty() || Set.copyOf(one.roles()).equals(Set.copyOf(other.roles())));
    }

    /**
     * Revokes first and grants last, so that an interruption leaves no access that neither state has.
     *
     * @param present null if the cluster lacks it
     */
    public static void write(HoldfastClient client, @Nullable Grantee present, Grantee wanted) {
        Set<Permission> before = present == null ? Set.of() : present.permissions();
        for (List<Permission> some :
                Iterables.partition(Sets.difference(before, wanted.permissions()), PERMISSIONS_PER_CALL)) {
            client.security().revoke(some);
        }
        if (!wanted.source().equals(present == null ? "" : present.source())
                || !Objects.equals(wanted.account(), present == null ? null : present.account())) {
            client.security().importGrantee(wanted);
        }
        for (List<Permission> some :
                Iterables.partition(Sets.difference(wanted.permissions(), before), PERMISSIONS_PER_CALL)) {
            client.security().grant(some);
        }
    }
}

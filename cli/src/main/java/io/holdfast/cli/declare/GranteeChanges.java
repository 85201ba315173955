package io.holdfast.cli.declare;

import com.google.common.collect.Sets;
import io.holdfast.cli.declare.DeclaredChanges.Change;
import io.holdfast.cli.security.Grantees;
import io.holdfast.client.Grantee;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Permission;
import io.holdfast.consensus.metadata.Users;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The changes after which the users and roles of a file have exactly its roles, limits and permissions. */
final class GranteeChanges {
    private GranteeChanges() {}

    /** The caller's own user and the roles that stop altering the cluster come last, because the other changes need that permission. */
    static List<Change> between(HoldfastClient client, Map<String, ObjectNode> file) {
        Map<String, Grantee> present = Grantees.read(client, false);
        String caller = client.security().caller();
        List<Change> changes = new ArrayList<>();
        Deque<Change> last = new ArrayDeque<>();
        file.forEach((name, text) -> {
            Grantee before = present.get(name);
            Grantee after = GranteeText.read(name, text, before, Grantees.text(name));
            boolean isNothing = after.account() == null && after.permissions().isEmpty();
            if (before == null ? isNothing : before.equals(after)) {
                return;
            }
            if (before != null && name.equals(caller)) {
                last.addFirst(new Change(text(before, after), () -> {}, () -> writeCaller(client, before, after)));
            } else if (isAdministrator(after)) { // the cluster keeps its last administrator until there is another
                changes.addFirst(
                        new Change(text(before, after), () -> {}, () -> Grantees.write(client, before, after)));
            } else {
                boolean stopsAltering = before != null && !altering(after).containsAll(altering(before));
                (stopsAltering ? last : changes)
                        .add(new Change(text(before, after), () -> {}, () -> Grantees.write(client, before, after)));
            }
        });
        changes.addAll(last);
        return changes;
    }

    /** The permission to alter the cluster can move between the caller and its roles. So it is granted first, and revoked last. */
    private static void writeCaller(HoldfastClient client, Grantee before, Grantee after) {
        Set<Permission> both = Sets.union(after.permissions(), altering(before));
        Grantee granted = new Grantee(before.name(), both, before.account(), before.source());
        Grantee imported = new Grantee(before.name(), both, after.account(), after.source());
        Grantees.write(client, before, granted);
        Grantees.write(client, granted, imported);
        Grantees.write(client, imported, after);
    }

    private static boolean isAdministrator(Grantee grantee) {
        Grantee.Account user = grantee.account();
        return user != null && user.roles().contains(Users.ADMINISTRATOR);
    }

    private static Set<Permission> altering(Grantee grantee) {
        return Sets.filter(
                grantee.permissions(),
                one -> one.action() == Permission.Action.ALTER && one.type() == Permission.ResourceType.CLUSTER);
    }

    private static String text(@Nullable Grantee before, Grantee after) {
        StringBuilder text =
                new StringBuilder(before == null ? "create " : "update ").append(Grantees.text(after.name()));
        ObjectNode now = GranteeText.settings(after);
        ObjectNode earlier = before == null ? now.objectNode() : GranteeText.settings(before);
        Set<String> keys = new TreeSet<>();
        now.propertyNames().forEach(keys::add);
        earlier.propertyNames().forEach(keys::add);
        for (String key : keys) {
            if (!now.path(key).equals(earlier.path(key))) {
                text.append(", ")
                        .append(key)
                        .append(before == null ? " " : " " + value(earlier, key) + " -> ")
                        .append(value(now, key));
            }
        }
        Set<Permission> held = before == null ? Set.of() : before.permissions();
        GranteeText.lines(Sets.difference(held, after.permissions()))
                .forEach(line -> text.append(", revoke ").append(line));
        GranteeText.lines(Sets.difference(after.permissions(), held))
                .forEach(line -> text.append(", grant ").append(line));
        return text.toString();
    }

    private static String value(ObjectNode settings, String key) {
        return settings.has(key) ? settings.get(key).toString().replace("\"", "") : "none";
    }
}

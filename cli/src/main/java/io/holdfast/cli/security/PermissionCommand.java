package io.holdfast.cli.security;

import io.holdfast.cli.CommandGroup;
import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.Table;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Permission;
import io.holdfast.client.Permission.Action;
import io.holdfast.client.Permission.ResourceType;
import io.holdfast.client.PermissionCheck;
import io.holdfast.record.DeclaredNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Permissions. */
@Command(
        name = "permission",
        addMethodSubcommands = false,
        description = "Grants, revokes, lists and checks permissions.")
public final class PermissionCommand extends CommandGroup {
    private static final String ACTIONS =
            "One of ${COMPLETION-CANDIDATES}. A permission for any other action also permits DESCRIBE.";
    private static final String TOPIC = "Name, or prefix that ends with *.";

    /** Resources other than a topic. */
    static class Resources {
        @Option(names = "--group", description = "Queue groups and consumer groups: name, or prefix that ends with *.")
        @Nullable
        String group;

        @Option(
                names = "--producer",
                description =
                        "Named producers and transactional ids: name, or prefix that ends with *. For a transactional id,"
                                + " publish permits its use, describe shows it, and alter permits transaction abort.")
        @Nullable
        String producer;

        @Option(
                names = "--subject",
                paramLabel = "FILTER",
                description = "Subjects, such as 'orders.>'. publish permits messages to them, consume permits"
                        + " subscriptions, and create permits a topic to list them.")
        @Nullable
        String subject;

        @Option(
                names = "--exchange",
                description = "Exchanges: name, or prefix that ends with *. publish permits messages to them, and"
                        + " consume permits bindings from them.")
        @Nullable
        String exchange;

        @Option(
                names = "--queue",
                description = "Declared queues: name, or prefix that ends with *. It includes the topics that they own,"
                        + " their groups and their dead letters, and no other topic.")
        @Nullable
        String queue;

        @Option(
                names = {"--namespace", "--vhost"},
                paramLabel = "NAME",
                description = "The namespace of --exchange and --queue. Default: /. With '*', the name '*' stands for"
                        + " the exchanges or queues of all namespaces.")
        String namespace = DeclaredNames.ROOT;

        @Option(names = "--cluster", description = "The cluster: nodes, users and permissions.")
        boolean cluster;
    }

    /** Who may do what. */
    static final class Grant extends Resources {
        @Parameters(index = "0", paramLabel = "USER", description = "Name of a user, or role:NAME.")
        String grantee = "";

        @Parameters(index = "1", paramLabel = "ACTION", description = ACTIONS)
        Action action = Action.DESCRIBE;

        @Parameters(index = "2", paramLabel = "TOPIC", arity = "0..1", description = TOPIC)
        @Nullable
        String topic;
    }

    private List<Permission> permissions(Grant grant) {
        return permissions(grant.grantee, grant.action, grant.topic, grant);
    }

    private List<Permission> permissions(String grantee, Action action, @Nullable String topic, Resources others) {
        List<Permission> permissions = new ArrayList<>();
        if (topic != null) {
            permissions.add(new Permission(grantee, action, ResourceType.TOPIC, topic));
        }
        if (others.group != null) {
            permissions.add(new Permission(grantee, action, ResourceType.GROUP, others.group));
        }
        if (others.producer != null) {
            permissions.add(new Permission(grantee, action, ResourceType.PRODUCER, others.producer));
        }
        if (others.subject != null) {
            permissions.add(new Permission(grantee, action, ResourceType.SUBJECT, others.subject));
        }
        permissions.addAll(ofDeclarations(grantee, action, others));
        if (others.cluster) {
            permissions.add(new Permission(grantee, action, ResourceType.CLUSTER, ""));
        }
        if (permissions.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "name a TOPIC, or give --group, --producer, --subject, --exchange, --queue or --cluster");
        }
        return permissions;
    }

    private List<Permission> ofDeclarations(String grantee, Action action, Resources named) {
        String namespace = DeclaredNames.namespace(named.namespace);
        boolean isAll = namespace.equals("*");
        if (isAll && !Stream.of(named.exchange, named.queue).allMatch(name -> name == null || name.equals("*"))) {
            throw new ParameterException(
                    spec.commandLine(), "name one namespace: '*' is only for --exchange '*' and --queue '*'");
        }
        if (!namespace.equals(DeclaredNames.ROOT) && named.exchange == null && named.queue == null) {
            throw new ParameterException(spec.commandLine(), "give --exchange or --queue with --namespace");
        }
        List<Permission> permissions = new ArrayList<>();
        if (named.exchange != null) {
            String resource = isAll ? "*" : DeclaredNames.exchange(namespace, named.exchange);
            permissions.add(new Permission(grantee, action, ResourceType.EXCHANGE, resource));
        }
        if (named.queue != null) {
            String resource = isAll ? "*" : DeclaredNames.exchange(namespace, named.queue);
            permissions.add(new Permission(grantee, action, ResourceType.QUEUE, resource));
        }
        return permissions;
    }

    /** A permission on the topics of the same names opens the queues too, and version 0.4 stored --queue in that form. */
    private static List<Permission> asHeld(HoldfastClient client, Permission permission) {
        DeclaredNames.QueueAddress queue =
                permission.type() == ResourceType.QUEUE ? DeclaredNames.address(permission.resource()) : null;
        if (queue == null) {
            return List.of(permission);
        }
        Permission ofTopics = new Permission(
                permission.grantee(),
                permission.action(),
                ResourceType.TOPIC,
                DeclaredNames.topics(queue.namespace(), queue.name()));
        return client.security().permissions(permission.grantee()).stream()
                .filter(held -> held.equals(permission) || held.equals(ofTopics))
                .toList();
    }

    private static String text(Permission permission) {
        return permission.action().name().toLowerCase(Locale.ROOT) + " "
                + permission.type().name().toLowerCase(Locale.ROOT)
                + (permission.resource().isEmpty() ? "" : " " + permission.resource());
    }

    @Command(
            description = {
                "Allows a user or a role to do something.",
                "",
                "  holdfast permission grant billing publish invoices",
                "  holdfast permission grant billing consume 'orders.*' --group 'billing-*'",
                "  holdfast permission grant billing publish --producer 'billing-*'",
                "  holdfast permission grant billing consume --subject 'orders.>'",
                "  holdfast permission grant billing consume --exchange orders --queue billing",
                "  holdfast permission grant role:operators operate --cluster"
            })
    int grant(@Mixin ConnectOptions connect, @Mixin Grant grant) {
        List<Permission> permissions = permissions(grant);
        try (HoldfastClient client = connect.connect()) {
            client.security().grant(permissions);
            permissions.forEach(one -> Output.line(one.grantee() + " may " + text(one)));
        }
        return 0;
    }

    @Command(
            description =
                    "Revokes a permission. Give it as it was granted. --queue also revokes the permission on the topics with the"
                            + " same name or prefix.")
    int revoke(@Mixin ConnectOptions connect, @Mixin Grant grant) {
        List<Permission> permissions = permissions(grant);
        try (HoldfastClient client = connect.connect()) {
            List<Permission> revoked = permissions.stream()
                    .flatMap(one -> asHeld(client, one).stream())
                    .toList();
            client.security().revoke(revoked);
            Stream.concat(permissions.stream(), revoked.stream())
                    .distinct()
                    .forEach(one -> Output.line(one.grantee() + " has no permission any more to " + text(one)));
        }
        return 0;
    }

    @Command(description = "Lists permissions.")
    int list(
            @Mixin ConnectOptions connect,
            @Parameters(
                            paramLabel = "USER",
                            arity = "0..1",
                            description = "Only of this user and its roles, or of role:NAME.")
                    @Nullable
                    String grantee) {
        try (HoldfastClient client = connect.connect()) {
            print(client.security().permissions(grantee));
        }
        return 0;
    }

    @Command(
            name = "who",
            description = "Lists who may do something. Administrators may do everything and are not listed.")
    int who(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "ACTION", description = ACTIONS) Action action,
            @Parameters(paramLabel = "TOPIC", arity = "0..1", description = TOPIC) @Nullable String topic,
            @Mixin Resources others) {
        List<Permission> wanted = permissions("", action, topic, others);
        try (HoldfastClient client = connect.connect()) {
            List<Permission> found = new ArrayList<>();
            wanted.forEach(one -> found.addAll(client.security().whoMay(one.action(), one.type(), one.resource())));
            print(found);
        }
        return 0;
    }

    private static void print(List<Permission> permissions) {
        Table table = new Table("WHO", "MAY");
        permissions.forEach(one -> table.row(one.grantee(), text(one)));
        table.print();
    }

    @Command(description = "Says whether a user may do something, and why. Exit code 1 if not.")
    int check(@Mixin ConnectOptions connect, @Mixin Grant grant) {
        List<Permission> wanted = permissions(grant);
        boolean isAllowed = true;
        try (HoldfastClient client = connect.connect()) {
            for (Permission one : wanted) {
                PermissionCheck check =
                        client.security().check(one.grantee(), one.action(), one.type(), one.resource());
                Output.line((check.isAllowed() ? "yes: " : "no: ") + check.reason());
                isAllowed &= check.isAllowed();
            }
        }
        return isAllowed ? 0 : 1;
    }
}

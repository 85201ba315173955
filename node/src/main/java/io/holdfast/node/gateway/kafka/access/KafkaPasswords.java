package io.holdfast.node.gateway.kafka.access;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.ScramCredential;
import io.holdfast.internal.v1.UserRow;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.security.Passwords;
import io.holdfast.node.security.UserChanges;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ListUsersRequest;
import io.holdfast.v1.SecurityServiceGrpc;
import io.holdfast.v1.UpdateUserRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.jspecify.annotations.Nullable;

/**
 * Shows and changes the passwords of users. In Kafka, a user has one for each mechanism of SCRAM. Here, a new password replaces the old one
 * for all mechanisms, so that nobody can use the old one any more. Any thread.
 */
public final class KafkaPasswords {

    private final NodeContext node;
    private final GatewayOperations operations;
    private final UserChanges users;

    public KafkaPasswords(NodeContext node, GatewayOperations operations) {
        this.node = node;
        this.operations = operations;
        this.users = new UserChanges(node);
    }

    public DescribeUserScramCredentialsResponseData describe(
            RequestContext context, DescribeUserScramCredentialsRequestData request) {
        DescribeUserScramCredentialsResponseData response = new DescribeUserScramCredentialsResponseData();
        try {
            operations
                    .guard()
                    .check(context, SecurityServiceGrpc.getListUsersMethod(), ListUsersRequest.getDefaultInstance());
        } catch (Refusal e) {
            return response.setErrorCode(KafkaErrors.ofCluster(e)).setErrorMessage(e.message());
        }
        Map<String, UserRow> all = node.state().image().users().byName();
        if (request.users() == null || request.users().isEmpty()) {
            all.values().stream()
                    .filter(user -> user.getCredentialsCount() > 0)
                    .forEach(user -> response.results().add(shown(user)));
            return response;
        }
        Map<String, Integer> asked = new LinkedHashMap<>();
        for (UserName user : request.users()) {
            asked.merge(user.name(), 1, Integer::sum);
        }
        asked.forEach((name, times) -> {
            UserRow user = all.get(name);
            if (times > 1) {
                response.results().add(refused(name, KafkaErrors.DUPLICATE_RESOURCE, "name each user once"));
            } else if (user == null || user.getCredentialsCount() == 0) {
                response.results().add(refused(name, KafkaErrors.RESOURCE_NOT_FOUND, "the user has no password"));
            } else {
                response.results().add(shown(user));
            }
        });
        return response;
    }

    private static DescribeUserScramCredentialsResult refused(String user, short code, String message) {
        return new DescribeUserScramCredentialsResult()
                .setUser(user)
                .setErrorCode(code)
                .setErrorMessage(message);
    }

    private static DescribeUserScramCredentialsResult shown(UserRow user) {
        DescribeUserScramCredentialsResult result = new DescribeUserScramCredentialsResult().setUser(user.getName());
        user.getCredentialsList()
                .forEach(one -> result.credentialInfos()
                        .add(new CredentialInfo()
                                .setMechanism(ScramMechanism.fromMechanismName(one.getMechanism())
                                        .type())
                                .setIterations(one.getIterations())));
        return result;
    }

    /** What a request does to one user. */
    private static final class Change {
        final List<ScramCredentialUpsertion> set = new ArrayList<>();
        final Set<Byte> deleted = new HashSet<>();
        boolean namesOneTwice;
    }

    public CompletableFuture<AlterUserScramCredentialsResponseData> alter(
            RequestContext context, AlterUserScramCredentialsRequestData request) {
        Map<String, Change> changes = new LinkedHashMap<>();
        for (ScramCredentialDeletion one : request.deletions()) {
            Change change = changes.computeIfAbsent(one.name(), name -> new Change());
            change.namesOneTwice |= !change.deleted.add(one.mechanism());
        }
        for (ScramCredentialUpsertion one : request.upsertions()) {
            Change change = changes.computeIfAbsent(one.name(), name -> new Change());
            change.namesOneTwice |= change.deleted.contains(one.mechanism())
                    || change.set.stream().anyMatch(other -> other.mechanism() == one.mechanism());
            change.set.add(one);
        }

        List<CompletableFuture<AlterUserScramCredentialsResult>> results = new ArrayList<>();
        changes.forEach((name, change) -> results.add(operations
                .checked(
                        context,
                        SecurityServiceGrpc.getUpdateUserMethod(),
                        UpdateUserRequest.newBuilder().setName(name).build(),
                        checked -> alter(checked, name, change))
                .exceptionally(failure -> result(name, KafkaErrors.ofCluster(failure), KafkaErrors.message(failure)))));
        return GrpcFutures.all(results)
                .thenApply(all -> new AlterUserScramCredentialsResponseData().setResults(new ArrayList<>(all)));
    }

    private CompletableFuture<AlterUserScramCredentialsResult> alter(
            RequestContext context, String name, Change change) {
        if (change.namesOneTwice) {
            return CompletableFuture.completedFuture(
                    result(name, KafkaErrors.DUPLICATE_RESOURCE, "name each mechanism of a user once"));
        }
        if (Stream.concat(change.deleted.stream(), change.set.stream().map(ScramCredentialUpsertion::mechanism))
                .anyMatch(one -> ScramMechanism.fromType(one) == ScramMechanism.UNKNOWN)) {
            return CompletableFuture.completedFuture(
                    result(name, KafkaErrors.UNSUPPORTED_SASL_MECHANISM, "use SCRAM-SHA-256 or SCRAM-SHA-512"));
        }
        List<ScramCredential> credentials;
        try {
            credentials = change.set.stream()
                    .map(one -> Passwords.ofSalted(
                            mechanism(one.mechanism()), one.salt(), one.iterations(), one.saltedPassword()))
                    .toList();
        } catch (Refusal e) {
            return CompletableFuture.completedFuture(result(name, KafkaErrors.UNACCEPTABLE_CREDENTIAL, e.message()));
        }
        CompletableFuture<UserRow> changed;
        try {
            changed = credentials.isEmpty()
                    ? users.change(context, name, before -> without(before, change.deleted))
                    : users.changeOrCreate(
                            context,
                            name,
                            before -> before.toBuilder()
                                    .clearCredentials()
                                    .addAllCredentials(credentials)
                                    .build());
        } catch (Refusal e) {
            changed = CompletableFuture.failedFuture(e);
        }
        return changed.handle((ok, failure) -> failure == null
                ? result(name, KafkaErrors.NONE, null)
                : result(name, KafkaErrors.ofCluster(failure), KafkaErrors.message(failure)));
    }

    private static String mechanism(byte number) {
        return ScramMechanism.fromType(number).mechanismName();
    }

    private static UserRow without(UserRow user, Set<Byte> mechanisms) {
        List<ScramCredential> left = new ArrayList<>(user.getCredentialsList());
        for (byte number : mechanisms) {
            String mechanism = mechanism(number);
            if (!left.removeIf(one -> one.getMechanism().equals(mechanism))) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_USER_NOT_FOUND,
                        "check the mechanism: user '" + user.getName() + "' has no password for " + mechanism);
            }
        }
        return user.toBuilder().clearCredentials().addAllCredentials(left).build();
    }

    private static AlterUserScramCredentialsResult result(String user, short code, @Nullable String message) {
        return new AlterUserScramCredentialsResult()
                .setUser(user)
                .setErrorCode(code)
                .setErrorMessage(message);
    }
}

package io.holdfast.node.gateway.kafka.access;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.kafka.GatewayUsers;
import io.holdfast.protocols.kafka.GatewayUsers.UserView;
import io.holdfast.protocols.kafka.KafkaContext;
import io.holdfast.protocols.kafka.SaltedPassword;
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

    private final GatewayOperations operations;
    private final GatewayUsers users;

    public KafkaPasswords(KafkaContext gateway) {
        this.operations = gateway.operations();
        this.users = gateway.users();
    }

    public DescribeUserScramCredentialsResponseData describe(
            RequestContext context, DescribeUserScramCredentialsRequestData request) {
        DescribeUserScramCredentialsResponseData response = new DescribeUserScramCredentialsResponseData();
        Map<String, UserView> all;
        try {
            all = users.list(context);
        } catch (Refusal e) {
            return response.setErrorCode(KafkaErrors.ofCluster(e)).setErrorMessage(e.message());
        }

        if (request.users() == null || request.users().isEmpty()) {
            all.values().stream()
                    .filter(user -> !user.passwords().isEmpty())
                    .forEach(user -> response.results().add(shown(user)));
            return response;
        }
        Map<String, Integer> asked = new LinkedHashMap<>();
        for (UserName user : request.users()) {
            asked.merge(user.name(), 1, Integer::sum);
        }
        asked.forEach((name, times) -> {
            UserView user = all.get(name);
            if (times > 1) {
                response.results().add(refused(name, KafkaErrors.DUPLICATE_RESOURCE, "name each user once"));
            } else if (user == null || user.passwords().isEmpty()) {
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

    private static DescribeUserScramCredentialsResult shown(UserView user) {
        DescribeUserScramCredentialsResult result = new DescribeUserScramCredentialsResult().setUser(user.name());
        user.passwords()
                .forEach((mechanism, iterations) -> result.credentialInfos()
                        .add(new CredentialInfo()
                                .setMechanism(ScramMechanism.fromMechanismName(mechanism)
                                        .type())
                                .setIterations(iterations)));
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
        List<SaltedPassword> credentials;
        try {
            credentials = change.set.stream()
                    .map(one -> new SaltedPassword(
                            mechanism(one.mechanism()), one.salt(), one.iterations(), one.saltedPassword()))
                    .toList();
        } catch (Refusal e) {
            return CompletableFuture.completedFuture(result(name, KafkaErrors.UNACCEPTABLE_CREDENTIAL, e.message()));
        }
        CompletableFuture<Void> changed = credentials.isEmpty()
                ? users.deletePassword(
                        context,
                        name,
                        change.deleted.stream().map(KafkaPasswords::mechanism).toList())
                : users.setPassword(context, name, credentials);
        return changed.thenApply(ok -> result(name, KafkaErrors.NONE, null));
    }

    private static String mechanism(byte number) {
        return ScramMechanism.fromType(number).mechanismName();
    }

    private static AlterUserScramCredentialsResult result(String user, short code, @Nullable String message) {
        return new AlterUserScramCredentialsResult()
                .setUser(user)
                .setErrorCode(code)
                .setErrorMessage(message);
    }
}

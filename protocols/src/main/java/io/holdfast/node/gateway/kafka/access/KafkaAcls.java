package io.holdfast.node.gateway.kafka.access;

import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.kafka.access.KafkaPermissions.Acl;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.kafka.GatewayUsers;
import io.holdfast.protocols.kafka.KafkaContext;
import io.holdfast.v1.GrantPermissionsRequest;
import io.holdfast.v1.ListPermissionsRequest;
import io.holdfast.v1.Permission;
import io.holdfast.v1.RevokePermissionsRequest;
import io.holdfast.v1.SecurityServiceGrpc;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsMatchingAcl;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData.AclDescription;
import org.apache.kafka.common.message.DescribeAclsResponseData.DescribeAclsResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/** Shows, grants and revokes permissions as Kafka's ACLs. Any thread. */
public final class KafkaAcls {
    private final GatewayUsers users;
    private final GatewayOperations operations;

    public KafkaAcls(KafkaContext gateway) {
        this.users = gateway.users();
        this.operations = gateway.operations();
    }

    private CompletableFuture<List<Permission>> permissions(RequestContext context, String page) {
        return operations
                .call(
                        context,
                        SecurityServiceGrpc.getListPermissionsMethod(),
                        ListPermissionsRequest.newBuilder().setPageToken(page).build())
                .thenCompose(found -> found.getNextPageToken().isEmpty()
                        ? CompletableFuture.completedFuture(found.getPermissionsList())
                        : permissions(context, found.getNextPageToken()).thenApply(rest -> {
                            List<Permission> all = new ArrayList<>(found.getPermissionsList());
                            all.addAll(rest);
                            return all;
                        }));
    }

    private CompletableFuture<List<Permission>> matching(RequestContext context, AclBindingFilter filter) {
        return permissions(context, "")
                .thenApply(all -> all.stream()
                        .filter(KafkaPermissions::hasAcl)
                        .filter(one -> filter.matches(binding(KafkaPermissions.acl(one))))
                        .toList());
    }

    private static AclBinding binding(Acl acl) {
        return new AclBinding(
                new ResourcePattern(
                        ResourceType.fromCode(acl.resourceType()),
                        acl.resource(),
                        PatternType.fromCode(acl.patternType())),
                new AccessControlEntry(
                        acl.principal(),
                        acl.host(),
                        AclOperation.fromCode(acl.operation()),
                        AclPermissionType.fromCode(acl.permission())));
    }

    /** The filter for ACLs as permissions are shown: one for each action. */
    private static AclBindingFilter filter(DeleteAclsFilter asked) {
        AclOperation operation = switch (AclOperation.fromCode(asked.operation())) {
            case ALL -> AclOperation.ANY;
            case ALTER_CONFIGS -> AclOperation.ALTER;
            case DESCRIBE_CONFIGS -> AclOperation.DESCRIBE;
            default -> AclOperation.fromCode(asked.operation());
        };
        return new AclBindingFilter(
                new ResourcePatternFilter(
                        ResourceType.fromCode(asked.resourceTypeFilter()),
                        asked.resourceNameFilter(),
                        PatternType.fromCode(asked.patternTypeFilter())),
                new AccessControlEntryFilter(
                        asked.principalFilter(),
                        asked.hostFilter(),
                        operation,
                        AclPermissionType.fromCode(asked.permissionType())));
    }

    public CompletableFuture<DescribeAclsResponseData> describe(
            RequestContext context, DescribeAclsRequestData request) {
        AclBindingFilter filter = filter(new DeleteAclsFilter()
                .setResourceTypeFilter(request.resourceTypeFilter())
                .setResourceNameFilter(request.resourceNameFilter())
                .setPatternTypeFilter(request.patternTypeFilter())
                .setPrincipalFilter(request.principalFilter())
                .setHostFilter(request.hostFilter())
                .setOperation(request.operation())
                .setPermissionType(request.permissionType()));
        return matching(context, filter).handle((found, failure) -> {
            if (failure != null) {
                return new DescribeAclsResponseData()
                        .setErrorCode(KafkaErrors.ofCluster(failure))
                        .setErrorMessage(KafkaErrors.message(failure));
            }
            Map<ResourcePattern, DescribeAclsResource> resources = new LinkedHashMap<>();
            for (Acl acl : found.stream()
                    .flatMap(one -> shown(one, request.operation()))
                    .toList()) {
                resources
                        .computeIfAbsent(
                                binding(acl).pattern(),
                                pattern -> new DescribeAclsResource()
                                        .setResourceType(acl.resourceType())
                                        .setResourceName(acl.resource())
                                        .setPatternType(acl.patternType()))
                        .acls()
                        .add(new AclDescription()
                                .setPrincipal(acl.principal())
                                .setHost(acl.host())
                                .setOperation(acl.operation())
                                .setPermissionType(acl.permission()));
            }
            return new DescribeAclsResponseData().setResources(new ArrayList<>(resources.values()));
        });
    }

    /** The ACLs of a permission; only the one with the operation that was asked for, if it has one. */
    private static Stream<Acl> shown(Permission permission, byte operation) {
        List<Acl> all = KafkaPermissions.acls(permission);
        boolean hasAsked = all.stream().anyMatch(acl -> acl.operation() == operation);
        return all.stream().filter(acl -> !hasAsked || acl.operation() == operation);
    }

    public CompletableFuture<CreateAclsResponseData> create(RequestContext context, CreateAclsRequestData request) {
        List<Acl> acls = request.creations().stream().map(KafkaAcls::acl).toList();
        Set<Acl> together = new HashSet<>(acls);
        return GrpcFutures.all(
                        acls.stream().map(one -> create(context, one, together)).toList())
                .thenApply(all -> new CreateAclsResponseData().setResults(new ArrayList<>(all)));
    }

    private static Acl acl(AclCreation one) {
        return new Acl(
                one.resourceType(),
                one.resourceName(),
                one.resourcePatternType(),
                one.principal(),
                one.host(),
                one.operation(),
                one.permissionType());
    }

    private CompletableFuture<AclCreationResult> create(RequestContext context, Acl acl, Set<Acl> together) {
        CompletableFuture<?> granted = operations.checked(
                context,
                SecurityServiceGrpc.getGrantPermissionsMethod(),
                GrantPermissionsRequest.getDefaultInstance(),
                checked -> operations.call(
                        checked,
                        SecurityServiceGrpc.getGrantPermissionsMethod(),
                        GrantPermissionsRequest.newBuilder()
                                .addAllPermissions(KafkaPermissions.permissions(
                                        acl, together, wanted -> users.isGranted(checked, wanted)))
                                .build()));
        return granted.handle((ok, failure) -> failure == null
                ? new AclCreationResult()
                : new AclCreationResult()
                        .setErrorCode(KafkaErrors.ofCluster(failure))
                        .setErrorMessage(KafkaErrors.message(failure)));
    }

    public CompletableFuture<DeleteAclsResponseData> delete(RequestContext context, DeleteAclsRequestData request) {
        return GrpcFutures.all(request.filters().stream()
                        .map(one -> delete(context, filter(one)))
                        .toList())
                .thenApply(all -> new DeleteAclsResponseData().setFilterResults(new ArrayList<>(all)));
    }

    private CompletableFuture<DeleteAclsFilterResult> delete(RequestContext context, AclBindingFilter filter) {
        return operations
                .checked(
                        context,
                        SecurityServiceGrpc.getRevokePermissionsMethod(),
                        RevokePermissionsRequest.getDefaultInstance(),
                        checked -> matching(checked, filter)
                                .thenCompose(found -> operations
                                        .call(
                                                checked,
                                                SecurityServiceGrpc.getRevokePermissionsMethod(),
                                                RevokePermissionsRequest.newBuilder()
                                                        .addAllPermissions(found)
                                                        .build())
                                        .thenApply(ok -> found)))
                .handle((found, failure) -> failure != null
                        ? new DeleteAclsFilterResult()
                                .setErrorCode(KafkaErrors.ofCluster(failure))
                                .setErrorMessage(KafkaErrors.message(failure))
                        : new DeleteAclsFilterResult()
                                .setMatchingAcls(found.stream()
                                        .flatMap(one -> KafkaPermissions.acls(one).stream())
                                        .map(KafkaAcls::deleted)
                                        .toList()));
    }

    private static DeleteAclsMatchingAcl deleted(Acl acl) {
        return new DeleteAclsMatchingAcl()
                .setResourceType(acl.resourceType())
                .setResourceName(acl.resource())
                .setPatternType(acl.patternType())
                .setPrincipal(acl.principal())
                .setHost(acl.host())
                .setOperation(acl.operation())
                .setPermissionType(acl.permission());
    }
}

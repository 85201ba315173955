package io.holdfast.cli.copy;

import io.holdfast.client.Grantee;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The users and roles of an {@link Original}, by name.
 *
 * @param cluster the id of the cluster that has them
 * @param withSecrets reads them again with their secrets; null if these are not copied
 */
public record OriginalUsers(
        String cluster,
        SortedMap<String, Grantee> grantees,
        @Nullable Supplier<SortedMap<String, Grantee>> withSecrets) {}

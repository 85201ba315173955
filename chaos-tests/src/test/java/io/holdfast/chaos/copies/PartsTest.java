package io.holdfast.chaos.copies;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.component.TableType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** {@link CopiesIT} knows every stored component. */
class PartsTest {
    /** The components that no copy must have, with the reasons. */
    private static final Map<String, String> NOT_COPIED = Map.of(
            "ClusterNodes", "a copy has nodes of its own",
            "Engines", "each cluster chooses its engine",
            "ClusterEvents", "they say what has happened in this cluster",
            "BackupHolds", "they end with the backup that runs in this cluster",
            "MirrorReports", "a running mirror repeats them every few seconds",
            "Recoveries", "they concern the replicas of this cluster",
            "Users",
                    "only on request; UserCopiesIT has the copies between secured clusters, and SecuredRecoveryIT a recovery",
            "Producers", "producers open again in another cluster; PartitionRecoveryIT has those that continue");

    @Test
    void shouldHaveAPartOrAReasonForEachStoredComponent() throws ReflectiveOperationException {
        List<String> known = new ArrayList<>(NOT_COPIED.keySet());
        Part.all().forEach(part -> known.addAll(part.components()));

        assertThat(known)
                .as("add a new component to a Part, or with its reason to NOT_COPIED")
                .containsExactlyInAnyOrderElementsOf(storedComponents());
    }

    private static List<String> storedComponents() throws ReflectiveOperationException {
        List<String> names = new ArrayList<>();
        for (Object table : registered("io.holdfast.consensus.partition.PartitionComponents", "TABLES")) {
            // The loader is a lambda in the class of its table.
            names.add(((TableType<?>) table).loader().getClass().getNestHost().getSimpleName());
        }
        for (Object section : registered("io.holdfast.consensus.metadata.MetadataSections", "ALL")) {
            Method type = section.getClass().getMethod("type");
            type.setAccessible(true);
            names.add(((Class<?>) type.invoke(section)).getSimpleName());
        }
        return names;
    }

    private static List<?> registered(String className, String fieldName) throws ReflectiveOperationException {
        Field field = Class.forName(className).getDeclaredField(fieldName);
        field.setAccessible(true);
        return (List<?>) field.get(null);
    }
}

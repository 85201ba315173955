package io.holdfast.suites;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListTopicsOptions;

/**
 * The running clusters. A start takes seconds, so a test gets the cluster of an earlier one if it needs the same, without its topics and
 * groups.
 */
final class SharedClusters {
    /** Idle clusters take processor time too. */
    private static final int RUNNING_MAX = 2;

    private static final Map<ClusterNeeds, HoldfastCluster> RUNNING = new LinkedHashMap<>();

    private SharedClusters() {}

    /** An empty cluster. Only one test has it, until it gives it back. */
    static HoldfastCluster take(ClusterNeeds needs) {
        HoldfastCluster running = RUNNING.remove(needs);
        if (running != null) {
            if (clean(running)) {
                return running;
            }
            running.close();
        }
        Iterator<HoldfastCluster> oldestFirst = RUNNING.values().iterator();
        while (RUNNING.size() >= RUNNING_MAX) {
            HoldfastCluster oldest = oldestFirst.next();
            oldestFirst.remove();
            oldest.close();
        }
        return HoldfastCluster.start(needs.nodes(), needs.settings());
    }

    static void giveBack(ClusterNeeds needs, HoldfastCluster cluster) {
        HoldfastCluster spare = RUNNING.put(needs, cluster);
        if (spare != null) { // a test has used two clusters
            spare.close();
        }
    }

    static void closeAll() {
        RUNNING.values().forEach(HoldfastCluster::close);
        RUNNING.clear();
    }

    /** Deletes topics and groups. False if that fails, for example because a test has left a member in a group. */
    private static boolean clean(HoldfastCluster cluster) {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", String.join(",", cluster.addresses())))) {
            List<String> groups = new ArrayList<>();
            for (GroupListing group : admin.listGroups().all().get()) {
                if (!group.type().map(type -> type.toString().equals("Share")).orElse(false)) {
                    groups.add(group.groupId());
                }
            }
            admin.deleteConsumerGroups(groups).all().get();
            // A share group is part of its topics.
            admin.deleteTopics(admin.listTopics(new ListTopicsOptions().listInternal(true))
                            .names()
                            .get())
                    .all()
                    .get();
            return true;
        } catch (ExecutionException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}

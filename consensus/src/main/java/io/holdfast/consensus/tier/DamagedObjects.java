package io.holdfast.consensus.tier;

import io.holdfast.internal.v1.TierObject;
import io.holdfast.storage.tier.ObjectRange;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The missing or damaged objects of a partition that reads and checks of this node have found. In memory only. Any thread. */
public final class DamagedObjects {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedObjects.class);
    private static final int KEPT_MAX = 20;

    private final Map<String, Finding> byName = new ConcurrentHashMap<>();

    /**
     * @param range the part that could not be read
     * @param untilOffset where the object ends
     */
    public record Finding(ObjectRange range, long untilOffset, String text) {}

    /** Returns the text for users, which also says which records are affected. */
    public String add(TierObject object, ObjectRange range, String damage) {
        String text = damage + "; it has the offsets from " + object.getFromOffset() + " to before "
                + object.getUntilOffset();
        if (byName.size() < KEPT_MAX
                && byName.put(object.getName(), new Finding(range, object.getUntilOffset(), text)) == null) {
            LOG.error("{}", text);
        }
        return text;
    }

    /** The object was put back, or is no longer needed. */
    public void remove(Finding finding) {
        byName.remove(finding.range.name(), finding);
    }

    /** In the order of their offsets. */
    public List<Finding> all() {
        return byName.values().stream()
                .sorted(Comparator.comparingLong(Finding::untilOffset))
                .toList();
    }
}

package io.holdfast.node.config;

/** Behaviour of earlier versions that a program can depend on. deploy/holdfast.yaml explains each. */
public record LegacyRules(boolean cutsDelays, boolean sendsPlaceholders, boolean rocketMqLookupsCreate) {
    static LegacyRules of(SettingValues read) {
        return new LegacyRules(
                read.isTrue(Setting.LEGACY_CUT_DELAYS),
                read.isTrue(Setting.LEGACY_OVERSIZED_PLACEHOLDERS),
                read.isTrue(Setting.LEGACY_ROCKETMQ_LOOKUPS_CREATE));
    }
}

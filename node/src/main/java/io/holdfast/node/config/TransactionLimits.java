package io.holdfast.node.config;

import java.time.Duration;

/**
 * The limits of transactions and their ids.
 *
 * @param timeoutMax the longest timeout that a producer can choose
 * @param idleExpiry how long an unused id is kept
 */
public record TransactionLimits(Duration timeoutMax, int idsPerShard, int userIdsPerShard, Duration idleExpiry) {
    static TransactionLimits of(SettingValues read) {
        Duration timeoutMax = read.duration(Setting.TRANSACTIONS_TIMEOUT_MAX);
        if (timeoutMax.compareTo(Duration.ofSeconds(1)) < 0 || timeoutMax.compareTo(Duration.ofDays(30)) > 0) {
            throw new ConfigException("transactions.timeout-max must be from 1s to 720h");
        }
        return new TransactionLimits(
                timeoutMax,
                read.integer(Setting.TRANSACTIONS_IDS_PER_SHARD, 1, 1_000_000),
                read.integer(Setting.TRANSACTIONS_USER_IDS_PER_SHARD, 1, Integer.MAX_VALUE),
                read.duration(Setting.TRANSACTIONS_IDLE_EXPIRY));
    }
}

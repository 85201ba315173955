package io.holdfast.consensus.filter;

/** The rules by which a {@link Selector} is read and compared. */
enum SelectorDialect {
    JMS,
    /** See {@link Selector#CONVERTS}. */
    JMS_WITH_TEXTS,
    /** See {@link Selector#parseForRocketMq}. */
    ROCKETMQ
}

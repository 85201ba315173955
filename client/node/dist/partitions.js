"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.PausedPartitions = void 0;
exports.without = without;
const checks_1 = require("./checks");
const keyOf = ({ topic, partition }) => `${partition} ${topic}`;
function without(partitions, others) {
    const keys = new Set(others.map(keyOf));
    return partitions.filter((partition) => !keys.has(keyOf(partition)));
}
/** The partitions that a program has paused. They need not be those of its consumer. */
class PausedPartitions {
    #isAll = false;
    #partitions = [];
    /** @param partitions absent: all, also later ones */
    pause(partitions) {
        const given = partitions === undefined ? [] : checked(partitions);
        this.#isAll ||= partitions === undefined;
        this.#partitions = [...without(this.#partitions, given), ...given];
    }
    /** If all are paused and some are resumed, the other `owned` ones stay paused, but later ones do not. */
    resume(partitions, owned) {
        const given = partitions === undefined ? undefined : checked(partitions);
        if (given?.length === 0)
            return;
        if (this.#isAll)
            this.pause(owned);
        [this.#isAll, this.#partitions] = [false, given ? without(this.#partitions, given) : []];
    }
    toApi() {
        return this.#isAll ? { all: true } : { partitions: this.#partitions };
    }
}
exports.PausedPartitions = PausedPartitions;
function checked(partitions) {
    (0, checks_1.check)('partitions', partitions, 'array');
    return partitions.map((one) => {
        if (typeof one?.topic !== 'string')
            throw new TypeError('a partition is an object such as { topic, partition }');
        return { topic: one.topic, partition: (0, checks_1.checkInteger)('partition', one.partition, 0) };
    });
}

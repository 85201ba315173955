"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.Reader = void 0;
const api_1 = require("./api");
const checks_1 = require("./checks");
const iterator_1 = require("./iterator");
const receiver_1 = require("./receiver");
const records_1 = require("./records");
/** Yields each record of a topic once, and the records of a key in order. The cluster stores no position for it. */
class Reader extends receiver_1.Receiver {
    topic;
    options;
    #request;
    #stream;
    constructor(cluster, topic, options) {
        (0, checks_1.checkOptions)(options, { start: 'any', offsets: 'object', partitions: 'array', consistency: 'any', stopAtEnd: 'boolean', ...records_1.RECEIVE_KINDS });
        super(cluster, options.signal);
        this.topic = topic;
        this.options = options;
        const { start, offsets, partitions, consistency, stopAtEnd } = options;
        if (start !== undefined && offsets)
            throw new TypeError('give start or offsets, not both');
        for (const [partition, offset] of Object.entries(offsets ?? {})) {
            (0, checks_1.checkInteger)('a partition', Number(partition), 0);
            (0, checks_1.checkInteger)('an offset', offset, 0, Number.MAX_SAFE_INTEGER);
        }
        this.#request = {
            topic, stopAtEnd, nextOffsets: { ...offsets }, start: (0, records_1.startAt)(start), consistency: toApi(consistency),
            partitions: partitions?.map((partition) => (0, checks_1.checkInteger)('a partition', partition, 0)),
        };
    }
    [Symbol.asyncIterator]() {
        return (0, iterator_1.raceable)(this.#read(), this.stop);
    }
    async *#read() {
        const [topic, request] = [this.topic, this.#request];
        this.begin();
        try {
            const responses = this.cluster.stream(api_1.RecordService.Follow, (rack) => ({ ...request, rack }), { signal: this.stopped, canEnd: request.stopAtEnd });
            for await (const [response, stream] of responses) {
                this.#stream = stream;
                request.topicId ||= response.topicId;
                Object.assign(request.nextOffsets, response.nextOffsets);
                if (response.deleted)
                    await (0, records_1.reportDeleted)({ topic, ...response.deleted }, this.options);
                for (const record of response.records) {
                    if (this.stopped.aborted)
                        return;
                    yield (0, records_1.fromApi)(topic, record);
                }
            }
        }
        finally {
            await this.close();
        }
    }
    finish() {
        this.#stream?.cancel();
    }
}
exports.Reader = Reader;
function toApi(consistency = 'leader') {
    if (consistency === 'leader' || consistency === 'any')
        return { [consistency]: true };
    if (consistency.stalenessMaxMs === undefined)
        throw new TypeError("consistency must be 'leader', 'any' or { stalenessMaxMs }");
    return { stalenessMax: (0, api_1.fromMillis)((0, checks_1.checkMillis)('stalenessMaxMs', consistency.stalenessMaxMs, 0, Number.MAX_SAFE_INTEGER)) };
}

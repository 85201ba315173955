"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.Topics = void 0;
const api_1 = require("./api");
const checks_1 = require("./checks");
const errors_1 = require("./errors");
/** Creates, changes and deletes topics. */
class Topics {
    cluster;
    constructor(cluster) {
        this.cluster = cluster;
    }
    async create(name, config = {}) {
        (0, checks_1.check)('name', name, 'string');
        (0, api_1.checkMessage)('TopicConfig', config);
        return (await this.cluster.call(api_1.TopicService.CreateTopic, () => ({ name, config }))).topic;
    }
    /** Creates the topic if it is missing. An existing topic keeps its settings. */
    async ensure(name, config = {}) {
        (0, api_1.checkMessage)('TopicConfig', config);
        return await this.get(name).catch(ignore('TOPIC_NOT_FOUND')) ?? await this.create(name, config).catch(ignore('TOPIC_EXISTS')) ?? this.get(name);
    }
    async get(name) {
        (0, checks_1.check)('name', name, 'string');
        return (await this.cluster.call(api_1.TopicService.GetTopic, () => ({ name, linearizable: true }))).topic;
    }
    async list(prefix = '') {
        (0, checks_1.check)('prefix', prefix, 'string');
        const topics = [];
        let pageToken = '';
        do {
            const page = await this.cluster.call(api_1.TopicService.ListTopics, () => ({ prefix, pageToken, linearizable: true }));
            topics.push(...page.topics);
            pageToken = page.nextPageToken;
        } while (pageToken);
        return topics;
    }
    /**
     * Changes the given settings, all or none. Null restores a default.
     * `moveKeys` accepts that new partitions move most keys, which then lose their order.
     */
    async update(name, config, options = {}) {
        (0, checks_1.check)('name', name, 'string');
        (0, checks_1.checkOptions)(options, { moveKeys: 'boolean' });
        (0, api_1.checkMessage)('TopicConfig', config);
        const paths = Object.entries(config).flatMap(([key, value]) => (value === undefined ? [] : key.replace(/[A-Z]/g, '_$&').toLowerCase()));
        return (await this.cluster.call(api_1.TopicService.UpdateTopic, () => ({ name, config, updateMask: { paths }, moveKeys: options.moveKeys }))).topic;
    }
    /** Deletes the records of a partition before an offset. */
    async trim(topic, partition, beforeOffset) {
        (0, checks_1.check)('topic', topic, 'string');
        (0, checks_1.checkInteger)('partition', partition, 0);
        (0, checks_1.checkInteger)('beforeOffset', beforeOffset, 0, Number.MAX_SAFE_INTEGER);
        await this.cluster.call(api_1.TopicService.TrimTopic, () => ({ partition: { topic, partition }, beforeOffset }));
    }
    async delete(name) {
        // With the id, a retry cannot delete a new topic of the same name.
        const { topicId } = await this.get(name);
        await this.cluster.call(api_1.TopicService.DeleteTopic, () => ({ name, topicId })).catch(ignore('TOPIC_NOT_FOUND', 'TOPIC_DELETED'));
    }
}
exports.Topics = Topics;
const ignore = (...reasons) => (error) => {
    if (!(0, errors_1.hasReason)(error, ...reasons))
        throw error;
};

"""Creates, changes and deletes topics: TopicService."""

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple, TypedDict, Unpack

from ._api import Message, decode
from ._calls import Caller
from ._checks import Seconds
from ._errors import HoldfastError
from ._link import Effect
from ._waiting import Steps


class TopicSettings(TypedDict, total=False):
    """The fields of TopicConfig, for type checkers."""

    partitions: int | None
    replicas: int | None
    retain_for: Seconds | None
    retain_bytes: int | None
    settled: str | int | None
    protect_unsettled: bool | None
    reject_when_full: bool | None
    dedup_window: Seconds | None
    compaction: Mapping[str, object] | None
    publish_bytes_per_second: int | None
    partitioner: str | int | None
    max_message_bytes: int | None
    stamp_append_time: bool | None
    timestamp_before_max: Seconds | None
    timestamp_after_max: Seconds | None
    kafka_settings: Mapping[str, str] | None
    subjects: str | Sequence[str] | None
    stream: Mapping[str, object] | None
    ephemeral: bool | None
    partitioned: bool | None
    keep_settled_for: Seconds | None
    deduplicate: bool | None
    retain_local_for: Seconds | None
    retain_local_bytes: int | None


class Topic(NamedTuple):
    """`config` has the settings that are set, in the form that `create` takes."""

    name: str
    id: int
    partitions: int
    config: dict[str, Any]


def _topic(topic: Message) -> Topic:
    return Topic(topic.name, topic.topic_id, topic.config.partitions, decode(topic.config))


class BaseTopics:
    def __init__(self, cluster: Caller) -> None:
        self._cluster = cluster

    def _create(self, name: str, *, exist_ok: bool = False, **config: Unpack[TopicSettings]) -> Steps[Topic]:
        """Takes the fields of TopicConfig, such as `partitions=3`. With `exist_ok`, an existing topic is returned."""
        try:
            return _topic((yield from self._call("CreateTopic", name=name, config=config)).topic)
        except HoldfastError as error:
            if not exist_ok or error.reason not in ("TOPIC_EXISTS", "PERMISSION_DENIED"):
                raise
            try:
                return (yield from self._get(name))
            except HoldfastError:
                raise error from None

    def _get(self, name: str) -> Steps[Topic]:
        return _topic((yield from self._call("GetTopic", name=name, linearizable=True)).topic)

    def _list(self, prefix: str = "") -> Steps[list[Topic]]:
        topics: list[Topic] = []
        token = None
        while token != "":
            page = yield from self._call("ListTopics", prefix=prefix, page_token=token, linearizable=True)
            topics += map(_topic, page.topics)
            token = page.next_page_token
        return topics

    def _update(self, name: str, *, move_keys: bool = False, **config: Unpack[TopicSettings]) -> Steps[Topic]:
        """Changes only the given settings, all or none. None stands for the default.

        `move_keys` accepts that new partitions move most keys, which then lose their order.
        """
        mask = {"paths": list(config)}
        response = yield from self._call("UpdateTopic", name=name, config=config, update_mask=mask, move_keys=move_keys)
        return _topic(response.topic)

    def _trim(self, name: str, partition: int, before_offset: int) -> Steps[int]:
        """Deletes the records before an offset. Returns the first offset that stays."""
        where = {"topic": name, "partition": partition}
        return int((yield from self._call("TrimTopic", partition=where, before_offset=before_offset)).log_start_offset)

    def _delete(self, name: str) -> Steps[None]:
        """Deletes the topic and all its records."""
        topic = yield from self._get(name)  # with its id, a retry cannot delete a later topic of this name
        try:
            yield from self._call("DeleteTopic", name=name, topic_id=topic.id)
        except HoldfastError as error:
            if error.reason not in ("TOPIC_NOT_FOUND", "TOPIC_DELETED"):  # an attempt whose answer was lost
                raise

    def _call(self, method: str, **fields: object) -> Steps[Message]:
        effect: Effect = "none" if method in ("GetTopic", "ListTopics") else "repeatable"
        return self._cluster._call(f"TopicService/{method}", effect, None, **fields)

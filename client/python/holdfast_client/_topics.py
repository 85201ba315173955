"""Creates, changes and deletes topics: TopicService."""

import threading
from concurrent.futures import Future
from contextlib import closing
from time import monotonic
from typing import Any, NamedTuple

from ._api import Message, decode, encode
from ._cluster import Cluster
from ._errors import HoldfastError, Outcome, with_outcome
from ._link import Link
from ._waiting import Monitor, Steps, Wait


class Topic(NamedTuple):
    """`config` has the settings that are set, in the form that `create` takes."""

    name: str
    id: int
    partitions: int
    config: dict[str, Any]


def _topic(topic: Message) -> Topic:
    return Topic(topic.name, topic.topic_id, topic.config.partitions, decode(topic.config))


class BaseTopics:
    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster

    def _create(self, name: str, *, exist_ok: bool = False, **config: object) -> Steps[Topic]:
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

    def _update(self, name: str, **config: object) -> Steps[Topic]:
        """Changes only the given settings. None stands for the default."""
        response = yield from self._call("UpdateTopic", name=name, config=config, update_mask={"paths": list(config)})
        return _topic(response.topic)

    def _trim(self, name: str, partition: int, before_offset: int) -> Steps[int]:
        """Deletes the records before an offset. Returns the first offset that stays."""
        where = {"topic": name, "partition": partition}
        return int((yield from self._call("TrimTopic", partition=where, before_offset=before_offset)).log_start_offset)

    def _delete(self, name: str) -> Steps[None]:
        """Deletes the topic and all its records."""
        topic = yield from self._get(name)  # with its id, a retry cannot delete a later topic of this name
        yield from self._call("DeleteTopic", name=name, topic_id=topic.id)

    def _call(self, method: str, **fields: object) -> Steps[Message]:
        request, monitor = encode(f"{method}Request", **fields), Monitor()
        response: Future[Message] = Future()

        def run() -> None:
            try:
                response.set_result(self._repeat(link, method, request))
            except Exception as error:
                response.set_exception(error)
            with monitor:
                monitor.notify_all()

        with closing(Link(self._cluster)) as link:
            threading.Thread(target=run, name="holdfast-topics", daemon=True).start()
            yield Wait(monitor, response.done)
        return response.result()

    def _repeat(self, link: Link, method: str, request: bytes) -> Message:
        deadline = monotonic() + self._cluster._timeout
        outcome: Outcome = "NOT_APPLIED"
        while True:
            try:
                return link.call(f"TopicService/{method}", request, deadline - monotonic())
            except HoldfastError as error:
                if error.outcome != "NOT_APPLIED" and method not in ("GetTopic", "ListTopics"):
                    outcome = error.outcome
                if error.retry_after is None or monotonic() >= deadline:
                    raise with_outcome(error, outcome) from None
                link.fail_over(error)

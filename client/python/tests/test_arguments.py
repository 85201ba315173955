import time
from datetime import UTC, datetime, timedelta
from functools import partial

from support import WithTopic

from holdfast_client import Retry, _topics
from holdfast_client._api import message_class


async def asynchronous(*_):
    pass


class ArgumentsTest(WithTopic):
    def test_refuses_what_it_would_misread(self):
        client, topic = self.client, self.topic
        send = partial(self.enterContext(client.producer(topic)).send, "x")
        consumer = self.enterContext(client.consumer(topic, self.group))
        worker = self.enterContext(client.worker(topic, "w"))
        for advice, call in [
            ("give delay", partial(send, deliver_at=timedelta(hours=1))),
            ("give delay", partial(send, deliver_at=3600)),
            ("seconds since 1970", partial(send, event_time=time.time() * 1000)),
            ("in seconds", partial(send, ttl=datetime.now(UTC))),
            ("0 or more", partial(send, ttl=-1)),
            ("to a year", partial(send, delay=time.time())),
            ("not both", partial(send, delay=1, deliver_at=time.time())),
            ("not bool", partial(send, key=True)),
            ("must be an int", partial(send, priority=True)),
            ("list of pairs", partial(send, headers=("ab", "cd"))),
            ("must not be async", partial(send, on_done=asynchronous)),
            ("in seconds", partial(send, timeout="1")),
            ("must be a str", partial(client.producer, [topic])),
            ("must be an int", partial(client.reader, topic, start=True)),
            ("must be a list", partial(client.reader, topic, partitions=b"0")),
            ("must be an int", partial(client.reader, topic, partitions="0")),
            ("True or False", partial(client.topics.update, topic, reject_when_full="false")),
            ("dict of settings", partial(client.consumer, topic, "g", create="no")),
            ("only one of", partial(client.subscribe, "a", live=True, start="earliest")),
            ("no setting 'header'", partial(client.publish, "a", "x", header={})),
            ("list of numbers", partial(consumer.pause, topic)),
            ("does not read", partial(consumer.pause, [("other", 0)])),
            ("at least 0", partial(consumer.seek, -1)),
            ("must be an int", lambda: list(consumer.records(limit="1"))),
            ("must not be async", partial(worker.run, asynchronous)),
            ("at least 1", partial(worker.run, print, 0)),
            ("must be a str", partial(Retry, 5)),
        ]:
            with self.subTest(advice), self.assertRaisesRegex((TypeError, ValueError), advice):
                call()
        self.assertEqual(self.stored(), [])

    def test_takes_one_subject_as_a_list_of_one(self):
        self.assertEqual(self.client.topics.update(self.topic, subjects=self.topic).config["subjects"], [self.topic])

    def test_tells_type_checkers_all_settings_of_a_topic(self):
        fields = message_class("TopicConfig").DESCRIPTOR.fields_by_name
        self.assertEqual(set(_topics.TopicSettings.__annotations__), set(fields))

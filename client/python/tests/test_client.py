import os
import shutil
import tempfile
import threading
import unittest
from datetime import timedelta
from pathlib import Path
from unittest.mock import patch

from support import ADDRESS, PATIENCE, WithTopic, until

from holdfast_client import Client, HoldfastError


class ClientTest(WithTopic):
    def test_administers_topics(self):
        topics, subjects = self.client.topics, [f"{self.topic}.>"]
        topics.update(self.topic, retain_for=timedelta(days=1), retain_bytes=1 << 40, subjects=subjects)
        topic = topics.update(self.topic, retain_bytes=None, compaction={"after": 1.5}, kafka_settings={"a": "b"})

        self.assertEqual((topic.config["retain_for"], topic.config["compaction"]["after"]), (86400, 1.5))
        self.assertEqual((topic.config["subjects"], topic.config.get("retain_bytes")), (subjects, None))
        self.assertEqual(topics.list(self.topic), [topics.create(self.topic, exist_ok=True)])
        with self.fails("TOPIC_EXISTS"):
            topics.create(self.topic)
        self.assertRaisesRegex(TypeError, "no setting 'retain'.*retain_for", topics.create, "a", retain=1)
        self.assertRaisesRegex(TypeError, "in seconds", topics.create, "a", retain_for="7d")
        topics.delete(self.topic)
        self.assertEqual(topics.create(self.topic, **topic.config).config, topic.config)

    def test_deletes_a_topic_although_the_first_answer_is_lost(self):
        topics = self.client.topics
        call = type(topics)._call

        def repeating(this, method, **fields):
            if method == "DeleteTopic":
                yield from call(this, method, **fields)
            return (yield from call(this, method, **fields))

        with patch.object(type(topics), "_call", repeating):
            topics.delete(self.topic)

        self.assertEqual(topics.list(self.topic), [])

    def test_leaves_no_thread(self):
        self.client.producer(self.topic).send("0")
        next(iter(self.client.reader(self.topic)))
        next(iter(self.client.worker(self.topic, "w")))
        self.client.consumer(self.topic, self.group)

        self.client.close()

        until(lambda: threading.active_count() == 1)
        with self.fails("CLOSED"):
            self.client.topics.list()


class LoginTest(unittest.TestCase):
    """Needs a secured node, where the user `billing` may see only the topic `invoices`."""

    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory(suffix=" ü")))
        authority = Path(os.environ["HOLDFAST_CERTIFICATES"], "ca.crt").read_text()
        (self.home / "ca.crt").write_text(authority, encoding="utf-8-sig", newline="\r\n")
        self.password, self.key = os.environ["BILLING_PASSWORD"], os.environ["BILLING_KEY"]
        self.enterContext(patch.dict(os.environ, {"XDG_CONFIG_HOME": str(self.home)}, clear=True))

    def assert_is_billing(self, *addresses, **options):
        with Client(*addresses, timeout=PATIENCE, **options) as client:
            self.assertEqual(client.topics.list(), [client.topics.create("invoices", exist_ok=True)])

    def test_logs_in_with_arguments(self):
        os.environ["HOLDFAST_USER"] = "ignored"
        tokens = iter(["not a token"])
        self.assert_is_billing(ADDRESS, certificates=self.home, user="billing", password=self.password)
        self.assert_is_billing(ADDRESS, certificates=self.home, api_key=self.key + "\n")
        self.assert_is_billing(ADDRESS, certificates=self.home, token=lambda: next(tokens, self.key))
        with self.assertRaisesRegex(HoldfastError, "UNAUTHENTICATED"):
            self.assert_is_billing(ADDRESS, certificates=self.home, api_key="wrong")

    def test_logs_in_as_the_command_line(self):
        file = self.home / "holdfast" / "contexts.properties"
        file.parent.mkdir()
        address, folder = ADDRESS.replace(":", "\\:"), str(self.home).replace("ü", "\\u00fc")
        text = f"current=a b\n#current=c\na\\ b.address={address} \na\\ b.user : bil\\\n  ling\n"
        os.environ["HOLDFAST_PASSWORD"] = self.password
        for encoding in "utf-8-sig", "utf-16":
            file.write_text(f"{text}a\\ b.certificates={folder}", encoding=encoding, newline="\r\n")
            self.assert_is_billing()

        os.environ.update(HOLDFAST_ADDRESS="unused", HOLDFAST_CONTEXT="a b")
        self.assert_is_billing()

        os.environ.update(HOLDFAST_ADDRESS=ADDRESS, HOLDFAST_CONTEXT="", HOLDFAST_PASSWORD="")
        os.environ.update(HOLDFAST_API_KEY=self.key, HOLDFAST_CERTIFICATES=str(self.home))
        self.assert_is_billing()

    def test_names_the_mistake(self):
        for name in "client.crt", "client.key":
            shutil.copy(self.home / "ca.crt", self.home / name)
        for message, options in {
            "not HOST:PORT": {"addresses": "localhost"},
            "not both": {"addresses": ADDRESS, "context": "a"},
            "no context 'a'": {"context": "a"},
            "HOLDFAST_PASSWORD": {"user": "billing"},
            "only over encrypted": {"api_key": "k"},
            "cannot read .*ca.crt": {"certificates": self.home / "absent"},
            "client.key must have a private key": {"certificates": self.home},
        }.items():
            self.assertRaisesRegex(ValueError, message, Client, **options)
        with self.assertRaisesRegex(HoldfastError, "NOT_APPLIED"):
            Client(ADDRESS, timeout=0.1).topics.create("a")

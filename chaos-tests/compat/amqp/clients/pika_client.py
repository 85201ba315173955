"""Uses pika with its default settings. The arguments are two addresses of one cluster, and optionally the names of checks.

Most checks run on a durable and on a temporary queue. The first address declares, and the second one consumes.
"""
import contextlib
import datetime
import decimal
import sys
import time
import traceback
import uuid

import pika
from pika import BasicProperties
from pika.exceptions import ChannelClosedByBroker, NackError, UnroutableError

PATIENCE = 60
CHECKS = []


def on_both_kinds(check):
    CHECKS.extend([(check, "durable"), (check, "temporary")])


def once(check):
    CHECKS.append((check, "temporary"))


def equal(actual, expected):
    assert actual == expected, f"{actual!r} instead of {expected!r}"


def new_name():
    return "pika-" + uuid.uuid4().hex[:12]


def connect(address):
    host, port = address.split(":")
    return pika.BlockingConnection(pika.ConnectionParameters(host, int(port)))


class Scene:
    """Two connections, and the queues of one check."""

    def __init__(self, kind):
        self.kind = kind
        self.near, self.far = connect(sys.argv[1]), connect(sys.argv[2])
        self.sender, self.reader = self.near.channel(), self.far.channel()
        self.sender.confirm_delivery()
        self.queues = []

    def queue(self, **arguments):
        name, durable = new_name(), self.kind == "durable"
        arguments = {"x-" + key.replace("_", "-"): value for key, value in arguments.items()}
        self.sender.queue_declare(name, durable=durable, auto_delete=not durable, arguments=arguments)
        self.queues.append(name)
        return name

    def queue_with_dead_letters(self, **arguments):
        dead = self.queue()
        return self.queue(dead_letter_exchange="", dead_letter_routing_key=dead, **arguments), dead

    def exchange(self, kind, **options):
        name = new_name()
        self.sender.exchange_declare(name, kind, auto_delete=True, **options)
        return name

    def send(self, key, bodies, exchange="", **properties):
        for body in bodies:
            self.sender.basic_publish(exchange, key, body, BasicProperties(**properties))

    def consume(self, queue, channel=None, **options):
        got = []
        (channel or self.reader).basic_consume(queue, lambda _, *message: got.append(message), **options)
        return got

    def until(self, condition):
        deadline = time.monotonic() + PATIENCE
        while not condition():
            assert time.monotonic() < deadline, "the condition never held"
            for connection in (self.near, self.far):
                if connection.is_open:
                    connection.process_data_events(0.01)

    def take(self, queue, auto_ack=True):
        got = []
        self.until(lambda: got.append(self.reader.basic_get(queue, auto_ack)) or got[-1][0])
        return got[-1]

    def drain(self, queue):
        return "".join(iter(lambda: (self.reader.basic_get(queue, True)[2] or b"").decode(), ""))

    def ready(self, queue):
        return self.sender.queue_declare(queue, passive=True).method.message_count

    def refusal(self, action, connection=None):
        """The code with which the server closes a new channel, or None."""
        channel = (connection or self.far).channel()
        try:
            action(channel)
            channel.exchange_declare("amq.direct", passive=True)
        except ChannelClosedByBroker as closed:
            with contextlib.suppress(ChannelClosedByBroker):  # pika raises it a second time
                channel.connection.process_data_events(0)
            return closed.reply_code
        return channel.close()

    def is_gone(self, queue):
        return self.refusal(lambda channel: channel.queue_declare(queue, passive=True)) == 404

    def close(self):
        cleaner = self.near.channel()
        for queue in self.queues:
            cleaner.queue_delete(queue)
        for connection in (self.near, self.far):
            if connection.is_open:
                connection.close()


def bodies(messages):
    return "".join(body.decode() for _, _, body in messages)


@on_both_kinds
def keeps_properties_and_typed_headers(scene):
    queue = scene.queue()
    headers = {"text": "Zürich", "flag": True, "small": -7, "large": 2**40, "none": None, "raw": b"\x00\xff",
               "price": decimal.Decimal("12.5"), "time": datetime.datetime(2020, 1, 2, tzinfo=datetime.UTC), "nested": {"list": [1, "a", {}]}}
    properties = dict(content_type="text/plain", content_encoding="utf-8", delivery_mode=2, priority=3, correlation_id="c",
                      reply_to="r", expiration="600000", message_id="m", timestamp=1577923200, type="t", user_id="guest",
                      app_id="a", headers=headers)
    body = bytes(range(256)) * 2000
    scene.send(queue, [body, b""], **properties)
    method, got, received = scene.take(queue)
    equal((method.exchange, method.routing_key, method.redelivered, method.message_count), ("", queue, False, 1))
    equal({name: getattr(got, name) for name in properties}, properties)
    assert received == body
    equal(scene.take(queue)[2], b"")


@on_both_kinds
def obeys_prefetch_and_requeues_in_place(scene):
    queue = scene.queue()
    scene.send(queue, "abcde")
    scene.reader.basic_qos(prefetch_count=2)
    got = scene.consume(queue)
    scene.until(lambda: len(got) == 2)
    equal(scene.ready(queue), 3)
    scene.reader.basic_nack(got[0][0].delivery_tag)
    scene.until(lambda: len(got) == 3)
    scene.reader.basic_ack(got[2][0].delivery_tag, multiple=True)
    scene.until(lambda: len(got) == 5)
    equal(bodies(got), "abacd")
    equal([method.redelivered for method, _, _ in got], [False, False, True, False, False])


@on_both_kinds
def returns_the_messages_of_a_closed_channel(scene):
    queue = scene.queue()
    scene.send(queue, "abc")
    channel = scene.far.channel()
    equal([channel.basic_get(queue)[2] for _ in "ab"], [b"a", b"b"])
    channel.close()
    scene.until(lambda: scene.ready(queue) == 3)
    assert scene.take(queue)[0].redelivered
    equal(scene.reader.queue_purge(queue).method.message_count, 2)
    equal(scene.drain(queue), "")


@on_both_kinds
def sends_rejected_messages_to_the_dead_letter_exchange(scene):
    queue, dead = scene.queue_with_dead_letters()
    scene.send(queue, "a")
    scene.reader.basic_reject(scene.take(queue, auto_ack=False)[0].delivery_tag, requeue=False)
    method, properties, body = scene.take(dead)
    death = properties.headers["x-death"][0]
    equal((body, method.routing_key, properties.headers["x-first-death-reason"]), (b"a", dead, "rejected"))
    equal([death[key] for key in ("count", "reason", "queue", "exchange", "routing-keys")], [1, "rejected", queue, "", [queue]])


@on_both_kinds
def expires_messages_without_consumers(scene):
    queue, dead = scene.queue_with_dead_letters(message_ttl=300)
    scene.send(queue, "a", expiration="100")
    scene.send(queue, "b")
    first, second = scene.take(dead), scene.take(dead)
    equal(bodies([first, second]), "ab")
    death = first[1].headers["x-death"][0]
    equal((death["reason"], death["original-expiration"], first[1].expiration), ("expired", "100", None))
    scene.until(lambda: scene.ready(queue) == 0)


@on_both_kinds
def drops_the_head_of_a_full_queue(scene):
    queue, dead = scene.queue_with_dead_letters(max_length=2)
    scene.send(queue, "abcd")
    letters = [scene.take(dead), scene.take(dead)]
    equal((bodies(letters), letters[0][1].headers["x-death"][0]["reason"], scene.drain(queue)), ("ab", "maxlen", "cd"))


@on_both_kinds
def refuses_messages_for_a_full_queue(scene):
    queue = scene.queue(max_length=2, overflow="reject-publish")
    scene.send(queue, "ab")
    try:
        scene.send(queue, "c")
    except NackError:
        return equal(scene.drain(queue), "ab")
    raise AssertionError("the third message was confirmed")


@on_both_kinds
def delivers_by_priority(scene):
    queue = scene.queue(max_priority=5)
    for body, priority in zip("abcde", (1, 5, None, 9, 3)):
        scene.send(queue, body, priority=priority)
    equal(scene.drain(queue), "bdeac")


@on_both_kinds
def has_a_single_active_consumer(scene):
    queue = scene.queue(single_active_consumer=True)
    channel = scene.far.channel()
    first = scene.consume(queue, channel)
    second = scene.consume(queue, scene.near.channel())
    scene.send(queue, "abcd")
    scene.until(lambda: len(first) == 4)
    equal(second, [])
    channel.close()
    scene.until(lambda: len(second) == 4)
    equal(bodies(second), "abcd")


@on_both_kinds
def guards_exclusive_consumers_and_tells_of_a_deleted_queue(scene):
    queue, cancelled = scene.queue(), []
    scene.reader.add_on_cancel_callback(cancelled.append)
    scene.consume(queue, exclusive=True)
    equal(scene.refusal(lambda channel: scene.consume(queue, channel), scene.near), 403)
    equal(scene.sender.queue_declare(queue, passive=True).method.consumer_count, 1)
    equal(scene.refusal(lambda channel: channel.queue_delete(queue, if_unused=True)), 406)
    scene.sender.queue_delete(queue)
    scene.until(lambda: cancelled)


@on_both_kinds
def expires_an_unused_queue(scene):
    queue = scene.queue(expires=500)
    scene.until(lambda: not is_routed(scene, queue))
    scene.until(lambda: scene.is_gone(queue))


def is_routed(scene, key, exchange=""):
    try:
        scene.sender.basic_publish(exchange, key, "probe", mandatory=True)
        time.sleep(0.1)
        return True
    except UnroutableError:
        return False


@on_both_kinds
def commits_and_rolls_back(scene):
    first, second = scene.queue(), scene.queue()
    channel = scene.near.channel()
    channel.tx_select()
    channel.basic_publish("", first, "x")
    channel.tx_rollback()
    channel.basic_publish("", first, "a")
    channel.basic_publish("", second, "b")
    equal(scene.drain(first), "")
    channel.tx_commit()
    equal(bodies([scene.take(first), scene.take(second)]) + scene.drain(first), "ab")


@once
def routes_by_each_type_of_exchange(scene):
    rest, topic, headers = scene.exchange("fanout"), scene.exchange("topic"), scene.exchange("headers")
    direct = scene.exchange("direct", arguments={"alternate-exchange": rest})
    queues = [scene.queue() for _ in range(4)]
    scene.sender.queue_bind(queues[0], topic, "eu.*.paid")
    scene.sender.queue_bind(queues[0], topic, "#.paid")
    scene.sender.exchange_bind(direct, topic, "us.#")
    scene.sender.queue_bind(queues[1], direct, "us")
    scene.sender.queue_bind(queues[2], rest, "")
    scene.sender.queue_bind(queues[3], headers, "", {"x-match": "all", "size": 1, "color": "red"})
    for body, key in zip("abcd", ("eu.de.paid", "us", "us.ny.paid", "eu.de.open")):
        scene.send(key, body, topic)
    scene.send("", "e", headers, headers={"size": 1, "color": "red", "more": 0})
    scene.send("", "f", headers, headers={"size": 2, "color": "red"})
    equal([scene.drain(queue) for queue in queues], ["ac", "b", "c", "e"])
    assert not is_routed(scene, "eu", topic)


@once
def ends_exclusive_and_auto_delete_queues(scene):
    other = connect(sys.argv[1])
    private = other.channel().queue_declare("", exclusive=True).method.queue
    assert private.startswith("amq.gen-")
    equal(scene.refusal(lambda channel: channel.basic_get(private)), 405)
    other.close()
    scene.until(lambda: scene.is_gone(private))
    shared = scene.queue()
    scene.reader.basic_cancel(scene.reader.basic_consume(shared, print))
    scene.until(lambda: scene.is_gone(shared))


@once
def answers_requests(scene):
    def answer(channel, _, request, body):
        channel.basic_publish("", request.reply_to, body.upper(), BasicProperties(correlation_id=request.correlation_id))

    requests = scene.queue()
    scene.reader.basic_consume(requests, answer, auto_ack=True)
    for reply_to in (scene.sender.queue_declare("", exclusive=True).method.queue, "amq.rabbitmq.reply-to"):
        replies = scene.consume(reply_to, scene.sender, auto_ack=True)
        scene.send(requests, "abc", reply_to=reply_to, correlation_id="7")
        scene.until(lambda: len(replies) == 3)
        equal((bodies(replies), replies[0][1].correlation_id), ("ABC", "7"))


@once
def refuses_mistakes_with_their_codes(scene):
    queue, exchange = scene.queue(), scene.exchange("direct")
    mistakes = [
        (406, lambda channel: channel.queue_declare(queue, durable=True)),
        (406, lambda channel: channel.queue_declare(queue, auto_delete=True, arguments={"x-message-ttl": 1})),
        (406, lambda channel: channel.queue_declare(new_name(), arguments={"x-message-ttl": -1})),
        (406, lambda channel: channel.exchange_declare(exchange, "fanout", auto_delete=True)),
        (406, lambda channel: channel.basic_ack(7)),
        (406, lambda channel: channel.basic_publish("", queue, "a", BasicProperties(expiration="soon"))),
        (404, lambda channel: channel.basic_publish(new_name(), "", "a")),
        (404, lambda channel: channel.queue_bind(queue, new_name())),
        (404, lambda channel: channel.basic_consume(new_name(), print)),
        (403, lambda channel: channel.queue_declare("amq.mine")),
        (403, lambda channel: channel.exchange_delete("amq.direct")),
        (403, lambda channel: channel.queue_bind(queue, "")),
        (None, lambda channel: channel.queue_delete(new_name())),
    ]
    equal([scene.refusal(action) for _, action in mistakes], [code for code, _ in mistakes])


def passes(check, kind):
    scene = Scene(kind)
    try:
        check(scene)
        print("ok", check.__name__, kind, flush=True)
        return True
    except Exception:
        print("FAILED", check.__name__, kind, traceback.format_exc(), flush=True)
        return False
    finally:
        scene.close()


results = [passes(check, kind) for check, kind in CHECKS if check.__name__ in sys.argv[3:] or not sys.argv[3:]]
print("passed" if all(results) else "failed")

"""Adapts Mosquitto's module mosq_test to a server that runs already, at MQTT_PORT. See suite.sh.

- A test starts an empty broker and stops it. Here, the stop removes the sessions and retained messages that the test has made.
- The tests expect Mosquitto's limits in each CONNACK of version 5. Here, they expect those of this server.
- A server may say in a PUBACK that a message has no subscribers. If this server does not, the tests expect plain success.
- A server may add a reason string to a failure. The tests do not see it, but they do compare the reason code.
- In version 5, a server may send a reason code before it closes a connection. A test that expects none does not see it.
- A server may pass on a message of QoS 2 before its PUBREC. A test that gets its own message sees the PUBREC first.
"""
import os
import socket
import struct
import time

CONNACK, PUBLISH, PUBACK, PUBREC, DISCONNECT = 2, 3, 4, 5, 14
REASON_CODE_AT = {CONNACK: 1, PUBACK: 2, DISCONNECT: 0}
NO_MATCHING_SUBSCRIBERS = 0x10
FAILURE = 0x80
PATIENCE_SECONDS = 60
# The wills of removed sessions must not reach the next test.
SETTLE_SECONDS = 0.3


class PacketSocket(socket.socket):
    """Reads whole packets, and removes the explanations of failures that the standard leaves to the server."""

    unread = b""
    awaited_type = None

    def recv(self, count):
        if not self.unread:
            head, body = self.next_packet()
            kind = head[0] >> 4 if head else None
            if kind == PUBLISH and self.awaited_type == PUBREC:
                self.unread = b"".join(self.next_packet())
            code_at = REASON_CODE_AT.get(kind, len(body))
            if code_at < len(body) and body[code_at] >= FAILURE:
                if kind in (CONNACK, DISCONNECT) and kind != self.awaited_type:
                    return self.recv(count)
                body = body[: code_at + 1] + (b"\0" if kind == CONNACK else b"")
                head = bytes([head[0], len(body)])
            self.unread += head + body
        taken, self.unread = self.unread[:count], self.unread[count:]
        return taken

    def next_packet(self):
        """Returns the fixed header and the rest; both are empty if the server has closed the connection."""
        head = self.take(2)
        while head and head[-1] >= 0x80 and (digit := self.take(1)):
            head += digit
        return head, self.take(sum((digit & 0x7F) << 7 * place for place, digit in enumerate(head[1:])))

    def take(self, count):
        taken = b""
        while len(taken) < count and (more := super().recv(count - len(taken))):
            taken += more
        return taken


class Connection(PacketSocket):
    def __init__(self):
        super().__init__()
        self.settimeout(PATIENCE_SECONDS)
        self.connect(("127.0.0.1", int(os.environ["MQTT_PORT"])))

    def ask(self, packet):
        """Returns the answer without its fixed header; nothing if the server closes the connection."""
        try:
            self.sendall(packet)
            return self.next_packet()[1]
        except ConnectionError:
            return b""

    def __exit__(self, *failure):
        self.ask(bytes([DISCONNECT << 4, 0]))
        self.close()


def adapt(suite):
    connect, connack, publish, puback = suite.gen_connect, suite.gen_connack, suite.gen_publish, suite.gen_puback
    expect = suite.expect_packet
    client_ids = set()
    retained_names = set()

    with Connection() as probe:
        limits = probe.ask(connect("suite-probe", proto_ver=5))[2:]
        acknowledgement = probe.ask(publish("suite/probe", 1, "probe", mid=1, proto_ver=5))
    reports_no_subscribers = acknowledgement[2:3] == bytes([NO_MATCHING_SUBSCRIBERS])

    class RunningBroker:
        def __init__(self, *arguments, **named):
            pass

        def terminate(self):
            for client_id in client_ids:
                with Connection() as connection:
                    connection.ask(connect(client_id))
            for name in retained_names:
                with Connection() as connection:
                    connection.ask(connect("suite-cleaner"))
                    connection.ask(publish(name, 1, retain=True, mid=1))
            time.sleep(SETTLE_SECONDS)

        def wait(self):
            return 0

        def communicate(self):
            return b"", b""

    def noting_connect(client_id, *arguments, **named):
        if client_id:
            client_ids.add(client_id)
        return connect(client_id, *arguments, **named)

    def noting_publish(topic, *arguments, **named):
        if named.get("retain"):
            retained_names.add(topic)
        return publish(topic, *arguments, **named)

    def connack_with_limits(flags=0, rc=0, proto_ver=4, properties=b""):
        if proto_ver == 5 and properties == b"":
            return b"\x20" + suite.pack_remaining_length(2 + len(limits)) + struct.pack("BB", flags, rc) + limits
        return connack(flags, rc, proto_ver, properties)

    def puback_of_server(mid, proto_ver=4, reason_code=-1, properties=None):
        is_left_out = reason_code == NO_MATCHING_SUBSCRIBERS and not reports_no_subscribers
        return puback(mid, proto_ver, -1 if is_left_out else reason_code, properties)

    def announcing_expect(sock, name, expected):
        sock.awaited_type = expected[0] >> 4 if expected else None
        try:
            return expect(sock, name, expected)
        finally:
            sock.awaited_type = None

    socket.socket = PacketSocket
    suite.expect_packet = announcing_expect
    suite.start_broker = RunningBroker
    suite.gen_connect = noting_connect
    suite.gen_publish = noting_publish
    suite.gen_connack = connack_with_limits
    suite.gen_puback = puback_of_server

package holdfast

import (
	"context"
	"fmt"
	"net"
	"testing"

	"google.golang.org/grpc"

	pb "holdfast.invalid/client/holdfastv1"
)

func TestReportsAssignedRevokedAndLostPartitions(t *testing.T) {
	t.Parallel()
	client, topic := connect(t, Config{}), uniqueName(t)
	check(t, client.EnsureTopic(background, topic, &pb.TopicConfig{Partitions: 2}))
	proxy := newProxy(t)
	var events list
	join := func(name string, client *Client) (task, func()) {
		note := func(event string) func([]Partition) {
			return func(partitions []Partition) { events.add(fmt.Sprint(name, event, len(partitions))) }
		}
		consumer := client.NewConsumer(joining(topic))
		consumer.OnAssigned, consumer.OnRevoked, consumer.OnLost = note("+"), note("-"), note("!")
		ctx, stop := limited(t)
		return start(func() error { return consumer.Run(ctx, onValue(ignore).function()) }), stop
	}

	first, stopFirst := join("a", connect(t, Config{Addresses: proxy.address}))
	events.await(t, "a+2")
	second, stopSecond := join("b", client)
	events.await(t, "b+1")
	stopSecond()
	check(t, second.result(t))
	events.await(t, "a+1")
	proxy.cut()
	events.await(t, "a!2 a+2")
	stopFirst()
	check(t, first.result(t))

	expect(t, events.all(), "[a+2 a-1 b+1 b-1 a+1 a!2 a+2 a-2]")
}

func TestPauseOutlivesAReconnect(t *testing.T) {
	client, topic := newTopic(t, "a", "b", "c")
	proxy := newProxy(t)
	open := joining(topic)
	open.WindowRecords = 10
	consumer := connect(t, Config{Addresses: proxy.address}).NewConsumer(open)
	var events list
	consumer.OnAssigned = func([]Partition) { events.add("assigned") }
	ctx, stop := limited(t)
	running := start(func() error {
		return consumer.Run(ctx, onValue(func(value string) error {
			if events.add(value); value == "a" {
				consumer.Pause([]Partition{{topic, 0}})
				return nil
			}
			return nil
		}).function())
	})

	events.await(t, "assigned a")
	await(t, "the commit", func() bool { return describe(client, topic).Partitions[0].GetCommitted() == 1 })
	proxy.cut()
	events.await(t, "a assigned")
	expect(t, must(consumer.Lag(ctx))[Partition{topic, 0}], "2")
	events.add("resume")
	consumer.Resume([]Partition{{topic, 0}})
	events.await(t, "b c")
	stop()

	check(t, running.result(t))
	expect(t, events.all(), "[assigned a assigned resume b c]")
}

func TestPauseOfAllBeginsBeforeTheFirstRecord(t *testing.T) {
	client, topic := newTopic(t, "a")
	consumer := client.NewConsumer(joining(topic))
	var events list
	consumer.OnAssigned = func([]Partition) { events.add("assigned") }
	ctx, stop := limited(t)
	consumer.PauseAll()
	running := start(func() error {
		return consumer.Run(ctx, onValue(func(value string) error {
			events.add(value)
			stop()
			return nil
		}).function())
	})

	events.await(t, "assigned")
	consumer.Resume(nil)
	must(consumer.Lag(ctx))
	events.add("resume")
	consumer.ResumeAll()

	expect(t, []any{running.result(t), events.all()}, "[<nil> [assigned resume a]]")
}

func TestSeeksInACallbackAndInAHandler(t *testing.T) {
	client, topic := newTopic(t, numbers(6)...)
	consumer := client.NewConsumer(joining(topic))
	ctx, stop := limited(t)
	seek := func(offset uint64) error {
		return consumer.Seek(ctx, &pb.SeekTarget{Topic: topic, To: &pb.Start{At: &pb.Start_Offset{Offset: offset}}})
	}
	consumer.OnAssigned = func([]Partition) {
		expect(t, HasReason(seek(99), "OFFSET_OUT_OF_RANGE"), "true")
		check(t, seek(3))
	}
	var offsets []uint64

	check(t, consumer.Run(ctx, func(_ context.Context, record Received) error {
		expect(t, record.OwnershipEpoch > 0, "true")
		if offsets = append(offsets, record.Offset); len(offsets) == 2 {
			return seek(1)
		} else if len(offsets) == 4 {
			stop()
		}
		return nil
	}))

	expect(t, []any{offsets, describe(client, topic).Partitions[0].GetCommitted()}, "[[3 4 1 2] 3]")
}

// https://github.com/IBM/sarama/issues/1351
func TestCloseOfTheClientEndsItsReceivers(t *testing.T) {
	client, topic := newTopic(t, "a")
	var seen list
	handler := onValue(func(value string) error {
		seen.add(value)
		return nil
	})
	receivers := []task{
		start(func() error { return client.Consume(background, joining(topic), handler) }),
		start(func() error { return client.Read(background, &pb.FollowRequest{Topic: topic}, handler) }),
		start(func() error {
			return client.Work(background, polling(topic), func(_ context.Context, job *pb.Delivery) error { return handler.Record(topic, job.Record) })
		}),
	}
	seen.await(t, "a a a")

	client.Close()

	for _, receiver := range receivers {
		expect(t, receiver.result(t).(*Error).Message, "the client is closed")
	}
}

func TestPreparesNoRecordOnAnOldNode(t *testing.T) {
	listener, server := must(net.Listen("tcp", "127.0.0.1:0")), grpc.NewServer()
	start(func() error { return server.Serve(listener) })
	defer server.Stop()
	client, reports := reporting(t, Config{Addresses: listener.Addr().String(), IgnoreEnvironment: true})
	_, err := client.Prepare(background, "t", "g", &pb.Record{})

	expect(t, []any{HasReason(err, "UNIMPLEMENTED"), reports.all()}, "[true []]")
}

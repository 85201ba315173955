package holdfast

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	pb "holdfast.invalid/client/holdfastv1"
)

func TestSubscriberGetsLiveAndStoredMessages(t *testing.T) {
	client, home := newHome(t)
	subscription := subscribe(t, client, &pb.SubscribeRequest{Subjects: []string{home + ".>", "live" + home}})

	results, err := client.Publish(background, message(home+".a", "stored"), message("live"+home, "live"), message("no..subject", ""))

	expect(t, []any{results[0].Published.Stored.Topic == home, results[1].Published.Stored, HasReason(err, "INVALID_REQUEST")}, "[true <nil> true]")
	expect(t, (&list{texts: next(t, subscription, 2)}).sorted(), "[live stored]")
}

func TestPositionCoversOnlyFinishedMessages(t *testing.T) {
	client, home := newHome(t)
	request := &pb.SubscribeRequest{Subjects: []string{home + ".>"}}
	subscription := subscribe(t, client, request)
	must(client.Publish(background, message(home+".a", "1"), message(home+".a", "2"), message(home+".a", "3")))

	expect(t, next(t, subscription, 1), "[1]")
	expect(t, subscription.Read(background, func(context.Context, *pb.SubjectMessage) error { return io.EOF }), "EOF")

	request.Begin = &pb.SubscribeRequest_After{After: subscription.Position()}
	expect(t, next(t, subscribe(t, client, request), 2), "[2 3]")
	expect(t, next(t, subscription, 2), "[2 3]")
}

func TestSubscriberContinuesAfterAnOutage(t *testing.T) {
	client, home := newHome(t)
	proxy := newProxy(t)
	subscriber, reports := reporting(t, Config{Addresses: proxy.address})
	subscription := subscribe(t, subscriber, &pb.SubscribeRequest{Subjects: []string{home + ".>"}})

	for _, value := range []string{"1", "2"} {
		proxy.isDown.Store(true)
		proxy.cut()
		must(client.Publish(background, message(home+".a", value)))
		proxy.isDown.Store(false)
		expect(t, next(t, subscription, 1), "["+value+"]")
	}

	reports.await(t, "may have missed live messages")
}

func TestPublishWithoutAnAnswerIsNotRepeated(t *testing.T) {
	client, home := newHome(t)
	proxy := newProxy(t)
	publisher := connect(t, Config{Addresses: proxy.address + "," + variable("ADDRESS")})
	must(publisher.Publish(background, message(home+".a", "1")))
	proxy.isMute.Store(true)

	publishing := start(func() error {
		_, err := publisher.Publish(background, message(home+".a", "2"))
		return err
	})
	await(t, "the message", func() bool { return len(stored(client, home)) == 2 })
	proxy.cut()

	expect(t, publishing.result(t).(*Error).Outcome, "UNKNOWN")
	must(publisher.Publish(background, message(home+".a", "3")))
	expect(t, stored(client, home), "[1 2 3]")
}

func TestRequestGetsItsReplyOrFails(t *testing.T) {
	client, subject := newTopic(t)
	subject = "ask" + subject
	_, err := client.Request(background, message(subject, "a"))
	expect(t, HasReason(err, "NO_RESPONDERS"), "true")
	subscription := subscribe(t, client, &pb.SubscribeRequest{Subjects: []string{subject}, Group: "g"})
	ctx, _ := limited(t)
	start(func() error {
		return subscription.Read(ctx, func(ctx context.Context, request *pb.SubjectMessage) error {
			if len(request.Record.Value) == 0 {
				return nil
			}
			return client.Reply(ctx, request, &pb.Record{Value: append(request.Record.Value, '!')})
		})
	})

	short, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
	defer cancel()
	_, err = client.Request(short, message(subject, ""))

	expect(t, []any{HasReason(err, "DEADLINE_EXPIRED"), errors.Is(err, context.DeadlineExceeded)}, "[true true]")
	expect(t, string(must(client.Request(ctx, message(subject, "a"))).Value), "a!")
	expect(t, HasReason(client.Reply(ctx, &pb.SubjectMessage{}, nil), "INVALID_REQUEST"), "true")
}

// https://github.com/nats-io/nats.c/issues/419 and https://github.com/nats-io/nats-server/issues/217
func TestSlowSubscriberLearnsOfDropsAndBlocksNoOtherCall(t *testing.T) {
	client, subject := connect(t, Config{}), uniqueName(t)
	subscription := subscribe(t, client, &pb.SubscribeRequest{Subjects: []string{subject}})
	ctx, stop := limited(t)
	var dropped uint64
	subscription.OnMissed = func(missed Missed) {
		dropped = missed.Dropped
		stop()
	}
	before := heapBytes()

	for i := 0; i < 120; i++ {
		must(client.Publish(background, message(subject, strings.Repeat("x", 900_000))))
	}

	expectBounded(t, before)
	check(t, subscription.Read(ctx, func(context.Context, *pb.SubjectMessage) error { return nil }))
	expect(t, dropped > 0, "true")
}

func TestCloseEndsASubscription(t *testing.T) {
	client, home := newHome(t)
	request := &pb.SubscribeRequest{Subjects: []string{home + ".>"}}
	first, second := subscribe(t, client, request), subscribe(t, client, request)
	must(client.Publish(background, message(home+".a", "1"), message(home+".a", "2")))
	var seen list

	check(t, first.Read(background, func(context.Context, *pb.SubjectMessage) error {
		seen.add("")
		first.Close()
		return nil
	}))
	_, err := client.Subscribe(background, nil)
	client.Close()

	expect(t, []any{len(seen.all()), HasReason(err, "INVALID_REQUEST")}, "[1 true]")
	expect(t, second.Read(background, func(context.Context, *pb.SubjectMessage) error { return nil }), "the client is closed (UNAVAILABLE, NOT_APPLIED)")
}

func newHome(t *testing.T) (*Client, string) {
	t.Parallel()
	client, topic := connect(t, Config{}), uniqueName(t)
	check(t, client.EnsureTopic(background, topic, &pb.TopicConfig{Subjects: []string{topic + ".>"}}))
	return client, topic
}

func message(subject, value string) *pb.Record {
	return &pb.Record{Subject: subject, Value: []byte(value)}
}

func subscribe(t *testing.T, client *Client, request *pb.SubscribeRequest) *Subscription {
	subscription := must(client.Subscribe(background, request))
	t.Cleanup(subscription.Close)
	return subscription
}

func next(t *testing.T, subscription *Subscription, count int) (values []string) {
	ctx, stop := limited(t)
	check(t, subscription.Read(ctx, func(_ context.Context, message *pb.SubjectMessage) error {
		if values = append(values, string(message.Record.Value)); len(values) == count {
			stop()
		}
		return nil
	}))
	return values
}

package holdfast

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/fieldmaskpb"

	pb "holdfast.invalid/client/holdfastv1"
)

// heldResults is a topic that takes no record until it is released.
type heldResults struct {
	client *Client
	topic  string
	begun  chan struct{}
}

func holdResults(t *testing.T) *heldResults {
	h := &heldResults{topic: uniqueName(t) + "-results", begun: make(chan struct{}, 1)}
	h.client, _ = reporting(t, Config{OnSend: func(context.Context, *pb.Record) { h.begun <- struct{}{} }})
	check(t, h.client.EnsureTopic(background, h.topic, &pb.TopicConfig{PublishBytesPerSecond: 1}))
	check(t, h.send(background, 1).result(t))
	await(t, "the end of the rate, which the node applies a moment later", func() bool {
		ctx, cancel := context.WithTimeout(background, 1500*time.Millisecond)
		defer cancel()
		return strings.Contains(fmt.Sprint(h.send(ctx, 10_000).result(t)), "byte rate")
	})
	return h
}

// send returns when a goroutine has begun the call.
func (h *heldResults) send(ctx context.Context, bytes int) task {
	defer func() { <-h.begun }()
	return start(func() error {
		_, err := h.client.NewProducer(h.topic).Send(ctx, &pb.Record{Value: make([]byte, bytes)})
		return err
	})
}

func (h *heldResults) release(t *testing.T) {
	must(pb.NewTopicServiceClient(connect(t, Config{})).UpdateTopic(background, &pb.UpdateTopicRequest{Name: h.topic,
		Config: &pb.TopicConfig{}, UpdateMask: &fieldmaskpb.FieldMask{Paths: []string{"publish_bytes_per_second"}}}))
}

func TestConsumerCommitsNoRecordWhoseSendFailsAfterItsHandler(t *testing.T) {
	client, topic := newTopic(t, numbers(3)...)
	results := holdResults(t)
	ctx, stop := limited(t)
	cancelSend := func() {}

	err := results.client.NewConsumer(joining(topic)).Run(ctx, func(ctx context.Context, received Received) error {
		switch received.Offset {
		case 1:
			ctx, cancelSend = context.WithCancel(ctx)
			results.send(ctx, 1)
		case 2:
			cancelSend()
			stop()
		}
		return nil
	})

	expect(t, []any{err != nil, describe(client, topic).Partitions[0].Lag}, "[true 2]")
}

func TestWorkerAcceptsWhenTheSendOfAGoroutineIsStored(t *testing.T) {
	client, topic := newTopic(t, numbers(2)...)
	results := holdResults(t)
	ctx, stop := limited(t)
	var sent task

	check(t, results.client.Work(ctx, polling(topic), func(ctx context.Context, _ *pb.Delivery) error {
		if sent == nil {
			sent = results.send(ctx, 1)
			return nil
		}
		expect(t, queueOf(client, topic).Leased, "2")
		results.release(t)
		check(t, sent.result(t))
		stop()
		return nil
	}))

	expect(t, queueOf(client, topic).Leased+queueOf(client, topic).Ready, "0")
}

func TestCloseWaitsForASendInProgress(t *testing.T) {
	client, topic := newTopic(t)
	begun := make(chan struct{})
	closing := connect(t, Config{OnSend: func(context.Context, *pb.Record) { close(begun) }})
	go closing.NewProducer(topic).Send(background, records("a")...)
	<-begun

	closing.Close()

	expect(t, stored(client, topic), "[a]")
}

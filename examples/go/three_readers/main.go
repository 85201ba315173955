// Reads one topic as a log, as a work queue and as a subscriber. Each of the three readers prints all five messages.
package main

import (
	"context"
	"fmt"
	"log"

	holdfast "holdfast.invalid/client"
	pb "holdfast.invalid/client/holdfastv1"
)

func main() {
	ctx := context.Background()
	client := must(holdfast.NewClient(holdfast.Config{}))
	defer client.Close()
	check(client.EnsureTopic(ctx, "shop", &pb.TopicConfig{Subjects: []string{"orders.>"}}))
	subscription := must(client.Subscribe(ctx, &pb.SubscribeRequest{Subjects: []string{"orders.*.created"}}))
	for i := 1; i <= 5; i++ {
		must(client.Publish(ctx, &pb.Record{Subject: "orders.eu.created", Value: fmt.Append(nil, i)}))
	}

	ctx, show := five("log")
	handler := holdfast.Handler{Record: func(_ string, stored *pb.StoredRecord) error { return show(stored.Record) }}
	check(client.Read(ctx, &pb.FollowRequest{Topic: "shop"}, handler))
	ctx, show = five("queue")
	billing := &pb.PollRequest{Topic: "shop", Group: "billing", CreateWith: &pb.QueueConfig{}}
	check(client.Work(ctx, billing, func(_ context.Context, job *pb.Delivery) error { return show(job.Record.Record) }))
	ctx, show = five("subscriber")
	check(subscription.Read(ctx, func(_ context.Context, message *pb.SubjectMessage) error { return show(message.Record) }))
}

// five returns a function that prints a record, and a context that ends after the fifth.
func five(reader string) (context.Context, func(*pb.Record) error) {
	ctx, stop := context.WithCancel(context.Background())
	count := 0
	return ctx, func(record *pb.Record) error {
		if count++; count == 5 {
			stop()
		}
		_, err := fmt.Printf("%s: %s\n", reader, record.Value)
		return err
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

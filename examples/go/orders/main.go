// Produces ten orders, and reads ten as a member of a consumer group. It connects with the variables of the command line.
package main

import (
	"context"
	"fmt"
	"log"

	holdfast "holdfast.invalid/client"
	pb "holdfast.invalid/client/holdfastv1"
)

func main() {
	client, err := holdfast.NewClient(holdfast.Config{})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	if err := run(context.Background(), client); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, client *holdfast.Client) error {
	if err := client.EnsureTopic(ctx, "orders", &pb.TopicConfig{Partitions: 3}); err != nil {
		return err
	}

	var orders []*pb.Record
	for i := 0; i < 10; i++ {
		orders = append(orders, &pb.Record{Key: fmt.Appendf(nil, "customer-%d", i%3), Value: fmt.Appendf(nil, "order %d", i)})
	}
	if _, err := client.NewProducer("orders").Send(ctx, orders...); err != nil {
		return err
	}

	ctx, stop := context.WithCancel(ctx)
	defer stop()
	count := 0
	member := &pb.ConsumeOpen{Group: "billing", Topics: []string{"orders"}, CreateWith: &pb.ConsumerGroupConfig{}}
	return client.Consume(ctx, member, holdfast.Handler{Record: func(_ string, stored *pb.StoredRecord) error {
		fmt.Printf("%s %s\n", stored.Record.Key, stored.Record.Value)
		if count++; count == len(orders) {
			stop()
		}
		return nil
	}})
}

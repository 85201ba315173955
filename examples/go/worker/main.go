// Works on the topic orders as a member of the queue group shipping, until it is interrupted.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"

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
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
	defer stop()
	member := &pb.PollRequest{Topic: "orders", Group: "shipping", CreateWith: &pb.QueueConfig{}}
	return client.Work(ctx, member, func(_ context.Context, job *pb.Delivery) error {
		order := job.Record.Record.Value
		if len(order) == 0 {
			return fmt.Errorf("%w: the order is empty", holdfast.ErrReject)
		}
		fmt.Printf("shipped %s\n", order)
		return nil
	})
}

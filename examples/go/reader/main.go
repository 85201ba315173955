// Prints the records of the topic orders. It can read from followers.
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
	anyReplica := &pb.ReadConsistency{Mode: &pb.ReadConsistency_Any{Any: true}}
	request := &pb.FollowRequest{Topic: "orders", Consistency: anyReplica, StopAtEnd: true}
	return client.Read(ctx, request, holdfast.Handler{Record: func(_ string, stored *pb.StoredRecord) error {
		fmt.Printf("%d %d %s\n", stored.Partition, stored.Offset, stored.Record.Value)
		return nil
	}})
}

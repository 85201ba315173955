// Creates, changes and deletes the topic scratch, with the stub of TopicService.
package main

import (
	"context"
	"fmt"
	"log"

	"google.golang.org/protobuf/types/known/fieldmaskpb"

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
	topics := pb.NewTopicServiceClient(client)
	if _, err := topics.CreateTopic(ctx, &pb.CreateTopicRequest{Name: "scratch"}); err != nil {
		return err
	}
	updated, err := topics.UpdateTopic(ctx, &pb.UpdateTopicRequest{
		Name:       "scratch",
		Config:     &pb.TopicConfig{Partitions: 2},
		UpdateMask: &fieldmaskpb.FieldMask{Paths: []string{"partitions"}},
	})
	if err != nil {
		return err
	}
	fmt.Printf("%s has %d partitions\n", updated.Topic.Name, updated.Topic.Config.Partitions)
	_, err = topics.DeleteTopic(ctx, &pb.DeleteTopicRequest{Name: "scratch"})
	return err
}

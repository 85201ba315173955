// The client of the fault scenarios: driver COMMAND ADDRESSES TOPIC [GROUP]
package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"strings"
	"time"

	holdfast "holdfast.invalid/client"
	pb "holdfast.invalid/client/holdfastv1"
)

const timeout = 10 * time.Minute

func main() {
	if len(os.Args) < 4 {
		log.Fatal("usage: driver COMMAND ADDRESSES TOPIC [GROUP]")
	}
	if err := run(os.Args[1], os.Args[2], os.Args[3], os.Args[len(os.Args)-1]); err != nil {
		log.Fatal(err)
	}
}

func run(command, addresses, topic, group string) error {
	client, err := holdfast.NewClient(holdfast.Config{Addresses: addresses, RequestTimeout: timeout})
	if err != nil {
		return err
	}
	defer client.Close()
	printer := holdfast.Handler{Record: func(_ string, stored *pb.StoredRecord) error {
		_, err := fmt.Printf("%s %s\n", stored.Record.Key, stored.Record.Value)
		return err
	}}
	switch command {
	case "produce":
		return produce(client.NewProducer(topic))
	case "read":
		anyReplica := &pb.ReadConsistency{Mode: &pb.ReadConsistency_Any{Any: true}}
		return client.Read(untilEndOfInput(), &pb.FollowRequest{Topic: topic, Consistency: anyReplica}, printer)
	case "consume":
		return client.Consume(untilEndOfInput(), &pb.ConsumeOpen{Group: group, Topics: []string{topic}, CreateWith: &pb.ConsumerGroupConfig{}}, printer)
	case "work":
		return client.Work(untilEndOfInput(), &pb.PollRequest{Topic: topic, Group: group}, func(_ context.Context, job *pb.Delivery) error {
			return printer.Record(topic, job.Record)
		})
	case "subscribe":
		return subscribe(untilEndOfInput(), client, topic)
	case "transfer", "settle":
		return copyOnce(untilEndOfInput(), client, command, topic, group)
	case "relay-records", "relay-jobs":
		return relay(untilEndOfInput(), client, command, topic, group)
	case "prepare":
		return prepare(client, topic, group)
	case "request":
		return request(client, topic)
	}
	return fmt.Errorf("unknown command %q", command)
}

func untilEndOfInput() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		defer cancel()
		_, _ = io.Copy(io.Discard, os.Stdin)
	}()
	return ctx
}

func produce(producer *holdfast.Producer) error {
	lines := bufio.NewScanner(os.Stdin)
	waiting := make(chan *pb.Record, 10_000)
	go func() {
		defer close(waiting)
		for lines.Scan() {
			key, value, _ := strings.Cut(lines.Text(), " ")
			waiting <- &pb.Record{Key: []byte(key), Value: []byte(value)}
		}
	}()
	for first := range waiting {
		batch := []*pb.Record{first}
		for more := len(waiting); more > 0; more-- {
			batch = append(batch, <-waiting)
		}
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		results, _ := producer.Send(ctx, batch...)
		cancel()
		for i, result := range results {
			if result.Err == nil {
				fmt.Printf("stored %s\n", batch[i].Value)
			} else {
				fmt.Printf("failed %s %s\n", batch[i].Value, result.Err.Outcome)
			}
		}
	}
	return lines.Err()
}

package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	holdfast "holdfast.invalid/client"
	pb "holdfast.invalid/client/holdfastv1"
)

const (
	pause       = 100 * time.Millisecond
	linesAtOnce = 64
)

func subscribe(ctx context.Context, client *holdfast.Client, subject string) error {
	earliest := &pb.SubscribeRequest_Start{Start: &pb.Start{At: &pb.Start_Earliest{Earliest: true}}}
	subscription, err := client.Subscribe(context.Background(), &pb.SubscribeRequest{Subjects: []string{subject}, Begin: earliest})
	if err != nil {
		return err
	}
	defer subscription.Close()
	return subscription.Read(ctx, func(_ context.Context, message *pb.SubjectMessage) error {
		_, err := fmt.Printf("%s %s\n", message.Record.Key, message.Record.Value)
		return err
	})
}

func copyOnce(ctx context.Context, client *holdfast.Client, command, topic, group string) error {
	transactions, err := client.OpenTransactions(context.Background(), &pb.OpenTransactionalIdRequest{Id: group})
	if err != nil {
		return err
	}
	send := func(ctx context.Context, results *holdfast.Transaction, record *pb.Record) error {
		return results.Send(ctx, group, &pb.Record{Key: record.Key, Value: record.Value})
	}
	if command == "settle" {
		worker := client.NewWorker(&pb.PollRequest{Topic: topic, Group: group})
		return transactions.ProcessJobs(ctx, worker, func(ctx context.Context, job *pb.Delivery, results *holdfast.Transaction) error {
			return send(ctx, results, job.Record.Record)
		})
	}
	consumer := client.NewConsumer(&pb.ConsumeOpen{Group: group, Topics: []string{topic}, CreateWith: &pb.ConsumerGroupConfig{}})
	return transactions.Process(ctx, consumer, func(ctx context.Context, records []holdfast.Received, results *holdfast.Transaction) (err error) {
		for i := 0; i < len(records) && err == nil; i++ {
			err = send(ctx, results, records[i].Record)
		}
		return err
	})
}

func relay(ctx context.Context, client *holdfast.Client, command, topic, group string) error {
	producer := client.NewProducer(group)
	send := func(ctx context.Context, input *pb.Record) error {
		_, err := producer.Send(ctx, &pb.Record{Key: make([]byte, 1000), Value: input.Value})
		return err
	}
	if command == "relay-jobs" {
		worker := client.NewWorker(&pb.PollRequest{Topic: topic, Group: group})
		worker.Concurrency = 8
		return worker.Run(ctx, func(ctx context.Context, job *pb.Delivery) error { return send(ctx, job.Record.Record) })
	}
	consumer := client.NewConsumer(&pb.ConsumeOpen{Group: group, Topics: []string{topic}})
	return consumer.Run(ctx, func(ctx context.Context, received holdfast.Received) error { return send(ctx, received.Record) })
}

func prepare(client *holdfast.Client, topic, group string) error {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	go func() {
		exitOnError(client.CheckPrepared(ctx, group, func(_ context.Context, _ string, record *pb.ScheduledRecord) (holdfast.Decision, error) {
			number, err := strconv.Atoi(record.MessageId)
			return []holdfast.Decision{holdfast.Commit, holdfast.RollBack}[number%2], err
		}))
	}()
	return forEachLine(1, func(record *pb.Record) {
		record.MessageId = string(record.Value)
		prepared, err := client.Prepare(ctx, topic, group, record)
		for ; err != nil; prepared, err = client.Prepare(ctx, topic, group, record) {
			log.Print(err)
			time.Sleep(pause)
		}
		fmt.Printf("stored %s\n", record.Value)
		switch number, _ := strconv.Atoi(record.MessageId); number % 4 {
		case 0:
			err = prepared.Commit(ctx)
		case 1:
			err = prepared.RollBack(ctx)
		}
		if err != nil {
			log.Print(err)
		}
	})
}

func request(client *holdfast.Client, subject string) error {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	requests, err := client.Subscribe(ctx, &pb.SubscribeRequest{Subjects: []string{subject}, Group: subject})
	if err != nil {
		return err
	}
	go func() {
		exitOnError(requests.Read(ctx, func(ctx context.Context, message *pb.SubjectMessage) error {
			ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
			defer cancel()
			if err := client.Reply(ctx, message, &pb.Record{Value: message.Record.Value}); err != nil {
				log.Print(err)
			}
			return nil
		}))
	}()
	return forEachLine(linesAtOnce, func(record *pb.Record) {
		record.Subject = subject
		reply, err := client.Request(ctx, record)
		for ; err != nil; reply, err = client.Request(ctx, record) {
			time.Sleep(pause)
		}
		fmt.Printf("stored %s\n", reply.Value)
	})
}

func forEachLine(concurrency int, handle func(*pb.Record)) error {
	lines := bufio.NewScanner(os.Stdin)
	places := make(chan struct{}, concurrency)
	var running sync.WaitGroup
	defer running.Wait()
	for lines.Scan() {
		key, value, _ := strings.Cut(lines.Text(), " ")
		places <- struct{}{}
		running.Add(1)
		go func() {
			defer running.Done()
			handle(&pb.Record{Key: []byte(key), Value: []byte(value)})
			<-places
		}()
	}
	return lines.Err()
}

func exitOnError(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

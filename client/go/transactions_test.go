package holdfast

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	pb "holdfast.invalid/client/holdfastv1"
)

func TestTransactionStoresAllRecordsOrNone(t *testing.T) {
	client, topic := newTopic(t)
	transactions := openTransactions(client, topic)
	run := func(secondTopic string, result error) error {
		return transactions.Run(background, func(transaction *Transaction) error {
			check(t, transaction.Send(background, topic, records("a")...))
			check(t, transaction.Send(background, secondTopic, records("b")...))
			return result
		})
	}

	expect(t, run(topic, io.EOF), "EOF")
	err := run("missing", nil)
	expect(t, []any{HasReason(err, "TOPIC_NOT_FOUND"), err.(*Error).Outcome}, "[true NOT_APPLIED]")
	expect(t, HasReason(transactions.Run(background, func(transaction *Transaction) error {
		_ = transaction.Send(background, topic, records("a", strings.Repeat("x", 33<<20))...)
		return nil
	}), "RECORD_TOO_LARGE"), "true")
	check(t, run(topic, nil))
	openTransactions(client, topic)
	expect(t, HasReason(run(topic, nil), "PRODUCER_FENCED"), "true")

	await(t, "the records", func() bool { return len(stored(client, topic)) > 0 })
	expect(t, stored(client, topic), "[a b]")
}

func TestTransactionRepeatsAWriteWithoutAnAnswer(t *testing.T) {
	client, topic := newTopic(t)
	proxy := newProxy(t)
	transactions := openTransactions(connect(t, Config{Addresses: proxy.address + "," + variable("ADDRESS")}), topic)
	proxy.isMute.Store(true)

	running := start(func() error {
		return transactions.Run(background, func(transaction *Transaction) error { return transaction.Send(background, topic, records("a")...) })
	})
	await(t, "the write", func() bool {
		request := &pb.DescribeTransactionRequest{Id: topic}
		return len(must(pb.NewTransactionServiceClient(client).DescribeTransaction(background, request)).Partitions) > 0
	})
	proxy.cut()

	check(t, running.result(t))
	await(t, "the record", func() bool { return len(stored(client, topic)) > 0 })
	expect(t, stored(client, topic), "[a]")
}

func TestProcessCountsEachRecordOnce(t *testing.T) {
	client, topic := newTopic(t, numbers(30)...)
	results := topic + "-results"
	check(t, client.EnsureTopic(background, results, nil))
	ctx, _ := limited(t)
	transactions, consumer, batches := openTransactions(client, topic), client.NewConsumer(joining(topic)), 0
	process := func() error {
		return transactions.Process(ctx, consumer, func(ctx context.Context, records []Received, transaction *Transaction) error {
			for _, record := range records {
				check(t, transaction.Send(record.Context(), results, record.Record))
			}
			switch batches++; batches {
			case 1:
				return io.EOF
			case 2: // takes the ownership away
				target := &pb.SeekTarget{Topic: topic, To: &pb.Start{At: &pb.Start_Offset{Offset: records[0].Offset}}}
				must(pb.NewConsumerGroupServiceClient(client).SeekConsumerGroup(ctx, &pb.SeekConsumerGroupRequest{Name: topic, Targets: []*pb.SeekTarget{target}}))
			}
			return nil
		})
	}

	expect(t, process(), "EOF")
	processing := start(process)
	await(t, "the results", func() bool { return len(stored(client, results)) >= 30 })
	openTransactions(client, topic)
	must(client.NewProducer(topic).Send(ctx, records("late")...))

	expect(t, HasReason(processing.result(t), "PRODUCER_FENCED"), "true")
	expect(t, strings.Join(stored(client, results), " "), strings.Join(numbers(30), " "))
	expect(t, describe(client, topic).Partitions[0].GetCommitted(), "30")
}

func TestProcessJobsCountsEachJobOnce(t *testing.T) {
	client, topic := newTopic(t, "a", "fails", "lost", "large")
	results := topic + "-results"
	check(t, client.EnsureTopic(background, results, nil))
	ctx, _ := limited(t)
	worker := client.NewWorker(polling(topic))
	worker.Concurrency = 4
	processing := start(func() error {
		return openTransactions(client, topic).ProcessJobs(ctx, worker, func(ctx context.Context, job *pb.Delivery, transaction *Transaction) error {
			err := transaction.Send(ctx, results, job.Record.Record)
			switch value := string(job.Record.Record.Value); {
			case job.DeliveryCount > 1:
			case value == "fails":
				return errors.New("once")
			case value == "large":
				return transaction.Send(ctx, results, records(strings.Repeat("x", 2<<20))...)
			case value == "lost":
				released := []*pb.Settlement{{LeaseToken: job.LeaseToken, Outcome: pb.Outcome_OUTCOME_RELEASE}}
				_, err = pb.NewQueueServiceClient(client).Settle(ctx, &pb.SettleRequest{Topic: topic, Group: "g", Settlements: released})
			}
			return err
		})
	})

	await(t, "the results", func() bool { return len(stored(client, results)) >= 4 })
	openTransactions(client, topic)
	must(client.NewProducer(topic).Send(ctx, records("late")...))

	expect(t, HasReason(processing.result(t), "PRODUCER_FENCED"), "true")
	expect(t, []any{(&list{texts: stored(client, results)}).sorted(), queueOf(client, topic).Ready}, "[[a fails large lost] 1]")
}

func TestInputComesAgainIfItsHandlerIgnoresAnAbort(t *testing.T) {
	client, topic := newTopic(t, "a", "b")
	results := topic + "-results"
	check(t, client.EnsureTopic(background, results, nil))
	transactions := openTransactions(client, topic)
	receive := func(run func(context.Context, func(context.Context, *pb.Record) error) error) {
		ctx, stop := limited(t)
		calls := 0
		check(t, run(ctx, func(ctx context.Context, record *pb.Record) error {
			_ = transactions.RunWithInput(ctx, func(transaction *Transaction) error {
				if calls++; calls == 1 {
					return io.EOF
				} else if calls == 3 {
					stop()
				}
				return transaction.Send(ctx, results, record)
			})
			expect(t, HasReason(transactions.RunWithInput(ctx, func(*Transaction) error { return nil }), "INVALID_REQUEST"), "true")
			return nil
		}))
	}

	receive(func(ctx context.Context, handle func(context.Context, *pb.Record) error) error {
		return client.NewConsumer(joining(topic)).Run(ctx, func(ctx context.Context, record Received) error { return handle(ctx, record.Record) })
	})
	receive(func(ctx context.Context, handle func(context.Context, *pb.Record) error) error {
		return client.Work(ctx, polling(topic), func(ctx context.Context, job *pb.Delivery) error { return handle(ctx, job.Record.Record) })
	})

	await(t, "the results", func() bool { return len(stored(client, results)) >= 4 })
	expect(t, (&list{texts: stored(client, results)}).sorted(), "[a a b b]")
}

func openTransactions(client *Client, id string) *Transactions {
	return must(client.OpenTransactions(background, &pb.OpenTransactionalIdRequest{Id: id}))
}

package holdfast

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "holdfast.invalid/client/holdfastv1"
)

func TestRemovedMemberDropsItsRecords(t *testing.T) {
	_, topic := newTopic(t, numbers(50)...)
	client, reports := reporting(t, Config{})
	ctx, stop := limited(t)
	open := joining(topic)
	open.WindowRecords, open.ProcessingTimeout = 100, durationpb.New(time.Second)
	var values []string

	check(t, client.Consume(ctx, open, onValue(func(value string) error {
		if values = append(values, value); len(values) == 1 {
			await(t, "the removal", func() bool { return len(describe(client, topic).Members) == 0 })
			sleep(ctx, time.Second) // the failure is on its way
		} else {
			stop()
		}
		return nil
	})))

	expect(t, values, "[0 0]")
	reports.await(t, "ProcessingTimeout")
}

func TestCancelledMemberWaitsForTheFailureOfItsStream(t *testing.T) {
	m := &member{Consumer: connect(t, Config{}).NewConsumer(joining("any"))}
	m.ctx, m.cancel = context.WithCancel(background)
	m.cancel()

	failure := start(m.failure)
	sleep(background, 50*time.Millisecond) // as a handler that notices the end before the reader does
	m.state.Lock()
	m.err = errors.New("silent")
	m.state.notify()
	m.state.Unlock()

	expect(t, failure.result(t), "silent")
}

func TestProducerContinuesInANewTopicOfTheSameName(t *testing.T) {
	client, topic := newTopic(t)
	producer := client.NewProducer(topic)
	must(producer.Send(background, records("a")...))
	must(pb.NewTopicServiceClient(client).DeleteTopic(background, &pb.DeleteTopicRequest{Name: topic}))
	check(t, client.EnsureTopic(background, topic, nil))

	_, err := producer.Send(background, records("b")...)

	expect(t, []any{err, stored(client, topic)}, "[<nil> [b]]")
}

func TestLogsAnOutageWithoutACallback(t *testing.T) {
	var logged list
	log.SetOutput(&logged)
	defer log.SetOutput(os.Stderr)
	client := connect(t, Config{Addresses: closedAddress(), RequestTimeout: time.Second})

	expect(t, HasReason(client.EnsureTopic(background, "any", nil), "UNAVAILABLE"), "true")

	expect(t, len(logged.all()), "1")
}

func TestCloseFailsTheRecordsThatWait(t *testing.T) {
	client, reports := reporting(t, Config{Addresses: closedAddress(), RequestTimeout: time.Second})
	sent := start(func() error {
		_, err := client.NewProducer("any").Send(background, records("a")...)
		return err
	})
	reports.await(t, "UNAVAILABLE")

	client.Close()

	expect(t, sent.result(t).(*Error).Outcome, "NOT_APPLIED")
}

func TestPanicFailsOnlyItsJob(t *testing.T) {
	_, topic := newTopic(t, "a", "panic", "exit", "b")
	client, reports := reporting(t, Config{})
	ctx, stop := limited(t)
	var seen list

	working := start(func() error {
		return client.Work(ctx, polling(topic), func(_ context.Context, job *pb.Delivery) error {
			name := fmt.Sprintf("%s%d", job.Record.Record.Value, job.FailureCount)
			if seen.add(name) == 6 {
				stop()
			}
			if name == "panic0" {
				panic("boom")
			} else if name == "exit0" {
				runtime.Goexit()
			}
			return nil
		})
	})

	check(t, working.result(t))
	expect(t, seen.sorted(), "[a0 b0 exit0 exit1 panic0 panic1]")
	reports.await(t, "boom")
}

func TestCancelledJobIsReleased(t *testing.T) {
	client, topic := newTopic(t, "a")
	for round := 0; round < 2; round++ {
		ctx, stop := limited(t)
		check(t, client.Work(ctx, polling(topic), func(_ context.Context, job *pb.Delivery) error {
			expect(t, job.FailureCount, "0")
			stop()
			return fmt.Errorf("cannot query: %w", ctx.Err())
		}))
	}
}

func TestWorkerPrefetchesShortJobs(t *testing.T) {
	_, topic := newTopic(t, numbers(600)...)
	client, calls := counting(t)
	ctx, stop := limited(t)
	var seen list

	check(t, client.Work(ctx, polling(topic), func(context.Context, *pb.Delivery) error {
		if seen.add("") == 600 {
			stop()
		}
		return nil
	}))

	expect(t, []any{len(seen.all()), calls.Load() < 600, queueOf(client, topic).Leased}, "[600 true 0]")
}

func TestGoroutinesShareTheRequestsOfAProducer(t *testing.T) {
	_, topic := newTopic(t)
	client, calls := counting(t)
	producer := client.NewProducer(topic)
	var failures list
	var senders sync.WaitGroup

	for _, record := range append(records(numbers(200)...), &pb.Record{Ttl: durationpb.New(-time.Hour)}) {
		senders.Add(1)
		go func(record *pb.Record) {
			defer senders.Done()
			if _, err := producer.Send(background, record); err != nil {
				failures.add(err.Error())
			}
		}(record)
	}
	senders.Wait()

	expect(t, []any{len(failures.all()), len(stored(client, topic))}, "[1 200]")
	calls.Store(0)
	for i := 0; i < 200; i++ {
		senders.Add(1)
		go func() {
			defer senders.Done()
			must(producer.Send(background, records("a")...))
		}()
	}
	senders.Wait()
	expect(t, calls.Load() < 200, "true")
}

func TestCancelEndsTheStartOfAReceiver(t *testing.T) {
	t.Parallel()
	ctx, stop := limited(t)
	var logins atomic.Int32
	client := connect(t, Config{Login: func(ctx context.Context) (string, error) {
		logins.Add(1)
		<-ctx.Done()
		return "", ctx.Err()
	}})
	consuming := start(func() error { return client.Consume(ctx, joining("any"), onValue(ignore)) })
	await(t, "the login", func() bool { return logins.Load() == 1 })

	stop()

	check(t, consuming.result(t))
}

func TestRefusesWrongArgumentsAtOnce(t *testing.T) {
	client, topic := newTopic(t, "a")
	ctx, _ := limited(t)
	send := func(record *pb.Record) func() error {
		return func() error {
			_, err := client.NewProducer(topic).Send(ctx, record)
			return err
		}
	}
	for name, call := range map[string]func() error{
		"nil record":          send(nil),
		"delay as a time":     send(&pb.Record{DeliverAt: &timestamppb.Timestamp{Seconds: 3600}}),
		"ttl without a unit":  send(&pb.Record{Ttl: durationpb.New(60)}),
		"reader without func": func() error { return client.Read(ctx, &pb.FollowRequest{Topic: topic}, Handler{}) },
		"member without func": func() error { return client.Consume(ctx, joining(topic), Handler{}) },
		"worker without func": func() error { return client.Work(ctx, polling(topic), nil) },
		"nil read":            func() error { return client.Read(ctx, nil, onValue(ignore)) },
		"nil open":            func() error { return client.Consume(ctx, nil, onValue(ignore)) },
		"nil poll":            func() error { return client.Work(ctx, nil, func(context.Context, *pb.Delivery) error { return nil }) },
	} {
		if err := start(call).result(t); !HasReason(err, "INVALID_REQUEST") {
			t.Errorf("%s: got %v", name, err)
		}
	}
	for _, timeout := range []time.Duration{30, -time.Second} {
		if _, err := NewClient(Config{RequestTimeout: timeout}); err == nil {
			t.Errorf("accepted the timeout %v", timeout)
		}
	}
}

func TestHandlerMayChangeItsJob(t *testing.T) {
	client, topic := newTopic(t, "a")
	ctx, stop := limited(t)

	check(t, client.Work(ctx, polling(topic), func(_ context.Context, job *pb.Delivery) error {
		job.Reset()
		stop()
		return nil
	}))

	expect(t, queueOf(client, topic).Leased, "0")
}

func TestPanicOfAConsumerCommitsEarlierRecordsAndLeaves(t *testing.T) {
	client, topic := newTopic(t, "a", "b", "c")

	err := start(func() error {
		return client.Consume(background, joining(topic), onValue(func(value string) error {
			if value == "c" {
				panic("boom")
			}
			return nil
		}))
	}).result(t)

	group := describe(client, topic)
	expect(t, []any{err, len(group.Members), group.Partitions[0].GetCommitted()}, "[panic: boom 0 2]")
}

func TestLeavesNoGoroutines(t *testing.T) {
	client, topic := connect(t, Config{}), uniqueName(t)
	check(t, client.EnsureTopic(background, topic, nil))
	for i := 0; i < 20; i++ {
		must(client.NewProducer(topic).Send(background, records("a")...))
	}
	enough := errors.New("enough")
	fail := onValue(func(string) error { return enough })
	expect(t, client.Read(background, &pb.FollowRequest{Topic: topic}, fail), "enough")
	expect(t, client.Consume(background, joining(topic), fail), "enough")
	ctx, stop := limited(t)
	check(t, client.Work(ctx, polling(topic), func(context.Context, *pb.Delivery) error {
		stop()
		return nil
	}))

	await(t, "the end of the goroutines", func() bool { return ownGoroutines() == 0 })
}

func ownGoroutines() (count int) {
	stacks := make([]byte, 8<<20)
	for _, stack := range strings.Split(string(stacks[:runtime.Stack(stacks, true)]), "\n\n") {
		if strings.Contains(stack, "holdfast.invalid/client.") && !strings.Contains(stack, "_test.go") {
			count++
		}
	}
	return count
}

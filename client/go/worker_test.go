package holdfast

import (
	"context"
	"errors"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	pb "holdfast.invalid/client/holdfastv1"
)

// https://github.com/googleapis/google-cloud-go/issues/1173
func TestStopFinishesRunningJobsAndReleasesTheBacklog(t *testing.T) {
	client, topic := newTopic(t, numbers(100)...)
	poll := polling(topic)
	poll.RecordsMax = 50
	worker := client.NewWorker(poll)
	worker.Concurrency = 4
	ctx, stop := limited(t)
	var seen list

	check(t, worker.Run(ctx, func(context.Context, *pb.Delivery) error {
		if seen.add("") == 4 {
			stop()
		}
		<-ctx.Done()
		return nil
	}))

	queue := queueOf(client, topic)
	expect(t, []any{len(seen.all()), queue.Leased, queue.Ready}, "[4 0 96]")
}

func TestIdleWorkerGetsTheJobsBehindALongOne(t *testing.T) {
	client, topic := newTopic(t, numbers(200)...)
	ctx, stop := limited(t)
	var seen list
	first := start(func() error {
		return client.Work(ctx, polling(topic), func(context.Context, *pb.Delivery) error {
			if seen.add("") == 20 {
				<-ctx.Done()
			}
			return nil
		})
	})
	await(t, "the long job", func() bool { return len(seen.all()) == 20 })

	check(t, client.Work(ctx, polling(topic), func(_ context.Context, job *pb.Delivery) error {
		if expect(t, job.FailureCount, "0"); seen.add("") == 200 {
			stop()
		}
		return nil
	}))

	expect(t, []any{first.result(t), len(seen.all())}, "[<nil> 200]")
}

func TestRetryAfterDelaysAJob(t *testing.T) {
	client, topic := newTopic(t, "a")
	ctx, stop := limited(t)

	check(t, client.Work(ctx, polling(topic), func(context.Context, *pb.Delivery) error {
		stop()
		return RetryAfter(time.Hour, errors.New("closed"))
	}))

	expect(t, []any{queueOf(client, topic).Waiting, HasReason(RetryAfter(60, nil), "INVALID_REQUEST")}, "[1 true]")
}

func TestLostLeaseIsReportedAndEndsTheContextOfItsHandler(t *testing.T) {
	_, topic := newTopic(t, "a")
	client, reports := reporting(t, Config{})
	poll := polling(topic)
	poll.CreateWith = &pb.QueueConfig{Lease: durationpb.New(time.Second), LeaseTotalMax: durationpb.New(2 * time.Second)}
	ctx, stop := limited(t)

	check(t, start(func() error {
		return client.Work(ctx, poll, func(leased context.Context, _ *pb.Delivery) error {
			stop()
			<-leased.Done()
			return leased.Err()
		})
	}).result(t))

	reports.await(t, "has lost its lease")
}

func TestContextOfAHandlerEndsWithItsLeaseIfNoNodeAnswers(t *testing.T) {
	_, topic := newTopic(t, "a")
	proxy := newProxy(t)
	client, reports := reporting(t, Config{Addresses: proxy.address})
	poll := polling(topic)
	poll.CreateWith = &pb.QueueConfig{Lease: durationpb.New(time.Second)}
	ctx, stop := limited(t)

	check(t, start(func() error {
		return client.Work(ctx, poll, func(leased context.Context, _ *pb.Delivery) error {
			proxy.isMute.Store(true)
			<-leased.Done()
			proxy.isMute.Store(false)
			proxy.cut()
			stop()
			return leased.Err()
		})
	}).result(t))

	reports.await(t, "has lost its lease")
}

package holdfast

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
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

// halfAvailable leases one job in each of two partitions. It holds each call for partition 0.
type halfAvailable struct {
	pb.UnimplementedQueueServiceServer
	hasLeased, isHolding, hasExtendedAlone atomic.Bool
}

func (s *halfAvailable) Poll(ctx context.Context, _ *pb.PollRequest) (*pb.PollResponse, error) {
	response := &pb.PollResponse{}
	if s.hasLeased.Swap(true) {
		sleep(ctx, 100*time.Millisecond)
		return response, nil
	}
	for partition := byte(0); partition < 2; partition++ {
		response.Deliveries = append(response.Deliveries, &pb.Delivery{LeaseToken: []byte{partition}, Lease: durationpb.New(9 * time.Second),
			Record: &pb.StoredRecord{Partition: uint32(partition), Record: &pb.Record{}}})
	}
	return response, nil
}

func (s *halfAvailable) Settle(ctx context.Context, request *pb.SettleRequest) (*pb.SettleResponse, error) {
	response := &pb.SettleResponse{}
	for _, one := range request.Settlements {
		for one.LeaseToken[0] == 0 && !s.hasExtendedAlone.Load() {
			if s.isHolding.Store(true); !sleep(ctx, 10*time.Millisecond) {
				return nil, ctx.Err()
			}
		}
		response.Results = append(response.Results, &pb.SettleResult{})
	}
	s.hasExtendedAlone.Store(s.isHolding.Load())
	return response, nil
}

func TestUnavailablePartitionDelaysNoExtensionOfAnother(t *testing.T) {
	listener, server, queue := must(net.Listen("tcp", "127.0.0.1:0")), grpc.NewServer(), &halfAvailable{}
	pb.RegisterQueueServiceServer(server, queue)
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	t.Setenv("HOLDFAST_CERTIFICATES", "")
	client, _ := reporting(t, Config{Addresses: listener.Addr().String()})
	worker := client.NewWorker(polling("any"))
	worker.Concurrency = 2
	ctx, stop := limited(t)

	check(t, worker.Run(ctx, func(leased context.Context, job *pb.Delivery) error {
		if job.Record.Partition == 1 {
			await(t, "an extension or the end of the lease", func() bool { return queue.hasExtendedAlone.Load() || leased.Err() != nil })
			expect(t, leased.Err(), "<nil>")
			stop()
		}
		return nil
	}))
}

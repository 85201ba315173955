package holdfast

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	pb "holdfast.invalid/client/holdfastv1"
)

const settleTimeoutMin = 2 * time.Second

// job is a leased record. It has copies of what it needs from the delivery, which the handler can change.
type job struct {
	pool            *pool
	delivery        *pb.Delivery // nil once the job has ended
	bytes           int
	token           []byte
	partition       uint32
	offset          uint64
	arrival         time.Time
	lease, leaseMax time.Duration
	end             atomic.Int64          // of the lease, as the time after the arrival
	refusal         atomic.Pointer[Error] // of a send that has failed after the handler

	leased, extending       context.Context
	endLease, stopExtending func()
}

type settlement struct {
	*pb.Settlement
	lease time.Duration
}

type settler = batcher[settlement, *pb.SettleResult]

func newJob(p *pool, delivery *pb.Delivery, arrival time.Time) *job {
	j := &job{pool: p, delivery: delivery, bytes: proto.Size(delivery), token: append([]byte(nil), delivery.LeaseToken...),
		partition: delivery.Record.GetPartition(), offset: delivery.Record.GetOffset(),
		arrival: arrival, lease: delivery.Lease.AsDuration(), leaseMax: unlimited}
	if delivery.LeaseTotalMax != nil {
		j.leaseMax = delivery.LeaseTotalMax.AsDuration()
	}
	j.end.Store(int64(j.lease))
	j.leased, j.endLease = context.WithCancel(context.WithoutCancel(p.ctx))
	j.extending, j.stopExtending = context.WithCancel(j.leased)
	go j.extend()
	return j
}

func (j *job) remaining() time.Duration {
	return time.Duration(j.end.Load()) - time.Since(j.arrival)
}

func (j *job) isLeased() bool {
	return j.leased.Err() == nil && j.remaining() > 0
}

func (j *job) extend() {
	for sleep(j.extending, j.lease/3) {
		sent := time.Since(j.arrival)
		inTime, cancel := context.WithTimeout(j.extending, j.remaining())
		err := j.send(inTime, &pb.Settlement{Outcome: pb.Outcome_OUTCOME_EXTEND, Delay: j.pool.poll.Lease})
		cancel()
		if err == nil {
			j.end.Store(int64(min(sent+j.lease, j.leaseMax)))
			continue
		} else if HasReason(err, "LEASE_TOTAL_REACHED") {
			sleep(j.extending, j.leaseMax-time.Since(j.arrival))
		}
		if j.extending.Err() == nil {
			j.report("has lost its lease, and another worker can get it", err)
			j.endLease()
		}
		return
	}
}

func (j *job) send(ctx context.Context, result *pb.Settlement) error {
	result.LeaseToken = j.token
	return j.pool.settlerFor(j, result).do(ctx, &entry[settlement, *pb.SettleResult]{input: settlement{result, j.lease}, bytes: proto.Size(result)})
}

func (j *job) report(what string, err error) {
	j.pool.client.report(fmt.Errorf("the job %s/%d@%d %s: %w", j.pool.poll.Topic, j.partition, j.offset, what, err))
}

// settlerFor keeps an extension from waiting for the calls of another partition, which may be unavailable.
func (p *pool) settlerFor(j *job, result *pb.Settlement) *settler {
	if result.Outcome != pb.Outcome_OUTCOME_EXTEND {
		return p.settlements
	}
	extensions, _ := p.extensions.LoadOrStore(j.partition, newSettler(p.client, p.poll))
	return extensions.(*settler)
}

func newSettler(client *Client, poll *pb.PollRequest) *settler {
	return &settler{
		client:       client,
		isIdempotent: true,
		call: func(ctx context.Context, node link, settlements []settlement) ([]*pb.SettleResult, error) {
			request := &pb.SettleRequest{Topic: poll.Topic, Group: poll.Group}
			for _, s := range settlements {
				request.Settlements = append(request.Settlements, s.Settlement)
				// If the node is silent, another one must get the request before the lease ends.
				node.timeout = min(node.timeout, settleTimeoutMin+s.lease/6)
			}
			response, err := pb.NewQueueServiceClient(node).Settle(ctx, request)
			return response.GetResults(), err
		},
		failureOf: func(result *pb.SettleResult) *Error { return fromItem(result.Error) },
	}
}

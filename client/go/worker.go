package holdfast

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"

	pb "holdfast.invalid/client/holdfastv1"
)

const settleTimeoutMin = 2 * time.Second

// ErrReject makes a record a dead letter, if the handler of Work returns or wraps it.
var ErrReject = errors.New("rejected")

// Work is a member of a queue group. It leases one record at a time, and extends the lease while the handler runs.
// It accepts the record if the handler returns nil, and retries it after an error. The handler's context ends if the
// lease is lost. When ctx ends, Work settles its record and returns nil. For concurrency, call it in several goroutines.
func (c *Client) Work(ctx context.Context, request *pb.PollRequest, handler func(context.Context, *pb.Delivery) error) error {
	request = proto.Clone(request).(*pb.PollRequest)
	request.RecordsMax, request.Wait = 1, durationpb.New(time.Second)
	if request.Member == "" {
		request.Member = fmt.Sprintf("go-%d-%x-%p", os.Getpid(), time.Now().UnixNano(), request)
	}
	return c.keepOpen(ctx, func(node link, opened func()) error {
		for ctx.Err() == nil {
			// The record of a cancelled poll could stay leased.
			response, err := pb.NewQueueServiceClient(node).Poll(context.Background(), request)
			if err != nil {
				return err
			}
			opened()
			request.GroupId = response.GroupId
			for _, delivery := range response.Deliveries {
				job := job{client: c, poll: request, delivery: delivery}
				settlement := &pb.Settlement{Outcome: pb.Outcome_OUTCOME_RELEASE}
				if ctx.Err() == nil {
					settlement = job.run(handler)
				}
				patience, cancel := context.WithTimeout(context.Background(), c.config.RequestTimeout)
				if err := job.settle(patience, settlement); err != nil {
					c.report(err)
				}
				cancel()
			}
		}
		return nil
	})
}

type job struct {
	client   *Client
	poll     *pb.PollRequest
	delivery *pb.Delivery
}

func (j job) run(handler func(context.Context, *pb.Delivery) error) *pb.Settlement {
	leased, end := context.WithCancel(context.Background())
	defer end()
	go func() {
		defer end()
		for sleep(leased, j.delivery.Lease.AsDuration()/3) {
			if j.settle(leased, &pb.Settlement{Outcome: pb.Outcome_OUTCOME_EXTEND, Delay: j.poll.Lease}) != nil {
				return
			}
		}
	}()
	err := handler(leased, j.delivery)
	if err == nil {
		return &pb.Settlement{Outcome: pb.Outcome_OUTCOME_ACCEPT, EvenIfExpired: true}
	}
	reason := strings.ToValidUTF8(fmt.Sprintf("%.200s", err), "?")
	if errors.Is(err, ErrReject) {
		return &pb.Settlement{Outcome: pb.Outcome_OUTCOME_REJECT, Reason: reason}
	}
	j.client.report(err)
	return &pb.Settlement{Outcome: pb.Outcome_OUTCOME_RETRY, Reason: reason}
}

func (j job) settle(ctx context.Context, settlement *pb.Settlement) error {
	settlement.LeaseToken = j.delivery.LeaseToken
	request := &pb.SettleRequest{Topic: j.poll.Topic, Group: j.poll.Group, Settlements: []*pb.Settlement{settlement}}
	return j.client.retry(ctx, func(node link) error {
		// If the node is silent, another one must get the request before the lease ends.
		if timeout := settleTimeoutMin + j.delivery.Lease.AsDuration()/6; timeout < node.timeout {
			node.timeout = timeout
		}
		response, err := pb.NewQueueServiceClient(node).Settle(ctx, request)
		if err == nil && response.Results[0].Error != nil {
			return fromItem(response.Results[0].Error)
		}
		return err
	})
}

package holdfast

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	pb "holdfast.invalid/client/holdfastv1"
)

const (
	concurrencyMax = 10_000
	retryAfterMax  = 30 * 24 * time.Hour
)

// ErrReject makes a record a dead letter, if the handler of Work returns or wraps it.
var ErrReject = errors.New("rejected")

type delayedRetry struct {
	delay  time.Duration
	reason error
}

func (r delayedRetry) Error() string { return fmt.Sprint(r.reason) }
func (r delayedRetry) Unwrap() error { return r.reason }

// RetryAfter returns the error with which a handler asks for its job again after a delay, of at most 30 days.
// It counts as a failure of the job, but is not reported.
func RetryAfter(delay time.Duration, reason error) error {
	if delay != 0 && delay < time.Millisecond || delay > retryAfterMax {
		return invalid("give RetryAfter a delay from 1 ms to 30 days instead of %v: %v", delay, reason)
	}
	return delayedRetry{delay, reason}
}

// Worker is a member of a queue group.
type Worker struct {
	// Concurrency is the number of handlers that run at the same time, up to 10,000. Set it before Run. Default: 1.
	Concurrency int

	client *Client
	poll   *pb.PollRequest
}

// Work is the short form of NewWorker and Run, for one handler at a time.
func (c *Client) Work(ctx context.Context, request *pb.PollRequest, handler func(context.Context, *pb.Delivery) error) error {
	return c.NewWorker(request).Run(ctx, handler)
}

// NewWorker returns a worker that polls in Run. It leases a job for each free handler, and as many more as the handlers
// finish in 100 ms. With RecordsMax, it instead leases up to so many jobs whenever a handler has none.
func (c *Client) NewWorker(request *pb.PollRequest) *Worker {
	return &Worker{client: c, poll: clone(request)}
}

// Run passes each job to the handler, and extends its lease meanwhile. It accepts the job if the handler returns nil, and
// retries it after an error or a panic. The handler's context ends if the lease is lost.
// When ctx ends, Run finishes the running jobs, releases the others, and returns nil.
func (w *Worker) Run(ctx context.Context, handler func(context.Context, *pb.Delivery) error) error {
	if handler == nil {
		return errNoHandler
	} else if w.Concurrency < 0 || w.Concurrency > concurrencyMax {
		return invalid("choose a Concurrency from 1 to %d instead of %d", concurrencyMax, w.Concurrency)
	}
	request := clone(w.poll)
	// A stop lets the poll finish, because the records of a cancelled one could stay leased.
	request.Wait, request.FollowingMax = durationpb.New(time.Second), 0
	if request.Member == "" {
		request.Member = fmt.Sprintf("go-%d-%s", os.Getpid(), randomID())
	}
	jobs := newPool(ctx, w, handler)
	polling, cancel := linger(jobs.ctx, w.client.stopTimeout())
	defer cancel()
	err := w.client.keepOpen(jobs.ctx, func(node link, opened func()) error {
		for {
			if request.RecordsMax = uint32(jobs.awaitRoom()); request.RecordsMax == 0 {
				return nil
			}
			response, err := pb.NewQueueServiceClient(node).Poll(polling, request)
			if err != nil {
				return err
			}
			opened()
			request.GroupId = response.GroupId
			jobs.add(response.Deliveries)
		}
	})
	if jobs.close(); err != nil {
		return err
	}
	return jobs.fatal.Load().orNil()
}

// settlementAfter returns nil if the job needs none.
func (j *job) settlementAfter(err error) *pb.Settlement {
	if err == nil {
		return &pb.Settlement{Outcome: pb.Outcome_OUTCOME_ACCEPT, EvenIfExpired: true}
	}
	reason := strings.ToValidUTF8(fmt.Sprintf("%.200s", err), "?")
	var retry delayedRetry
	switch stopped := j.pool.ctx.Err(); {
	case j.leased.Err() != nil && errors.Is(err, context.Canceled):
		return nil
	case errors.Is(err, ErrReject):
		return &pb.Settlement{Outcome: pb.Outcome_OUTCOME_REJECT, Reason: reason}
	case errors.As(err, &retry):
		return &pb.Settlement{Outcome: pb.Outcome_OUTCOME_RETRY, Reason: reason, Delay: durationpb.New(retry.delay)}
	case stopped != nil && errors.Is(err, stopped):
		return release()
	}
	j.report("has failed", err)
	return &pb.Settlement{Outcome: pb.Outcome_OUTCOME_RETRY, Reason: reason}
}

func release() *pb.Settlement {
	return &pb.Settlement{Outcome: pb.Outcome_OUTCOME_RELEASE}
}

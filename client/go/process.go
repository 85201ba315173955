package holdfast

import (
	"context"

	pb "holdfast.invalid/client/holdfastv1"
)

const processRecordsMax = 500

// RunWithInput is Run for the handler of a consumer or worker, and needs its context. The transaction also commits the
// record, or accepts the job. Unless it commits, the record or job comes again, whatever the handler returns.
// It waits for the cluster until the deadline of ctx, or until the consumer or worker stops.
func (t *Transactions) RunWithInput(ctx context.Context, fill func(*Transaction) error) error {
	in, _ := ctx.Value(inputKey{}).(*input)
	if fill == nil {
		return errNoHandler
	} else if in == nil || in.isTaken.Swap(true) {
		return invalid("call RunWithInput once in the handler of a consumer or worker, with the context of that handler")
	}
	requests, err := t.client.collect(fill)
	if err != nil {
		in.result.Store(&inputResult{fillErr: err})
		return err
	}
	committing, cancel := linger(in.receiver, t.client.stopTimeout())
	defer cancel()
	if deadline, ok := ctx.Deadline(); ok {
		committing, cancel = context.WithDeadline(committing, deadline)
		defer cancel()
	}
	if failure := in.awaitSends(committing, &t.client.sends); failure != nil {
		in.result.Store(&inputResult{commitErr: failure})
		return failure
	}
	failure := t.commit(committing, func(ctx context.Context, node link, ref *pb.TransactionRef) error {
		if err := publishAll(ctx, node, ref, requests); err != nil {
			return err
		}
		return in.finish(ctx, node, ref)
	})
	in.result.Store(&inputResult{commitErr: failure})
	return failure.orNil()
}

// Process runs the consumer, and commits each batch of records in one transaction with the results of the handler.
// After an abort, the records come again. It returns nil when ctx ends, and else the handler's error, or a failure that
// would happen again, such as PRODUCER_FENCED.
func (t *Transactions) Process(ctx context.Context, consumer *Consumer, handler func(context.Context, []Received, *Transaction) error) error {
	if consumer == nil || handler == nil {
		return invalid("give a consumer and a handler")
	}
	return consumer.run(ctx, processRecordsMax, func(ctx context.Context, records []Received) error {
		batch := make([]Received, 0, len(records))
		for _, record := range records {
			if err := consumer.client.handleRecord(ctx, record, func(_ context.Context, record Received) error {
				batch = append(batch, record)
				return nil
			}); err != nil {
				return err
			}
		}
		return t.RunWithInput(ctx, func(results *Transaction) error { return handler(ctx, batch, results) })
	})
}

// ProcessJobs runs the worker, and accepts each job in one transaction with the results of the handler. If the handler
// fails, the job is retried as in Worker.Run. After an abort, it is released. ProcessJobs returns nil when ctx ends, and
// else a failure that would happen for each job, such as PRODUCER_FENCED.
func (t *Transactions) ProcessJobs(ctx context.Context, worker *Worker, handler func(context.Context, *pb.Delivery, *Transaction) error) error {
	if worker == nil || handler == nil {
		return invalid("give a worker and a handler")
	}
	return worker.Run(ctx, func(ctx context.Context, job *pb.Delivery) error {
		return t.RunWithInput(ctx, func(results *Transaction) error { return handler(ctx, job, results) })
	})
}

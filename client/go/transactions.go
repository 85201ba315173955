package holdfast

import (
	"context"
	"time"

	pb "holdfast.invalid/client/holdfastv1"
)

const (
	transactionTimeout = time.Minute
	// A transaction that is not aborted blocks readers, so the abort has this time after a cancellation.
	abortTimeout = 2 * time.Second
)

// step is a call to the coordinator that must be answered before the next transaction begins.
type step int

const (
	stepNone step = iota
	stepOpen
	stepCommit
	stepAbort
)

// Transactions holds a transactional id, and commits one transaction at a time. Goroutines can share it. It needs no Close.
type Transactions struct {
	client  *Client
	open    *pb.OpenTransactionalIdRequest
	timeout time.Duration

	turn   chan struct{} // guards the fields below
	ref    *pb.TransactionRef
	due    step
	fenced *Error
}

// OpenTransactions takes over a transactional id. Its former holder then fails with PRODUCER_FENCED.
func (c *Client) OpenTransactions(ctx context.Context, request *pb.OpenTransactionalIdRequest) (*Transactions, error) {
	t := &Transactions{client: c, open: clone(request), timeout: transactionTimeout, turn: make(chan struct{}, 1), due: stepOpen}
	if t.ref = t.open.Current; t.open.Timeout != nil {
		if t.timeout = t.open.Timeout.AsDuration(); t.timeout < time.Millisecond {
			return nil, tooShort("Timeout", t.timeout)
		}
	}
	ctx, cancel := withDefaultTimeout(ctx, c.config.RequestTimeout)
	defer cancel()
	if failure := t.catchUp(ctx); failure != nil {
		return nil, failure
	}
	return t, nil
}

// Run calls the function once, and stores all records that it has sent, or none. If the function returns an error, Run
// returns it. Run tries until ctx ends, or for the timeout of the id if ctx has no deadline.
// After an *Error with the outcome Unknown, the transaction may be committed.
func (t *Transactions) Run(ctx context.Context, fill func(*Transaction) error) error {
	if fill == nil {
		return errNoHandler
	}
	requests, err := t.client.collect(fill)
	if err != nil || len(requests) == 0 {
		return err
	}
	ctx, cancel := withDefaultTimeout(ctx, t.timeout)
	defer cancel()
	return t.commit(ctx, func(ctx context.Context, node link, ref *pb.TransactionRef) error {
		return publishAll(ctx, node, ref, requests)
	}).orNil()
}

// commit makes the writes of a transaction, and commits them. After a temporary failure of a write, it aborts the
// transaction and makes all writes again, for the timeout of the id. The outcome of the error is that of the transaction.
func (t *Transactions) commit(ctx context.Context, write func(context.Context, link, *pb.TransactionRef) error) *Error {
	select {
	case t.turn <- struct{}{}:
		defer func() { <-t.turn }()
	case <-ctx.Done():
		return expired(ctx.Err(), NotApplied)
	}
	if failure := t.catchUp(ctx); failure != nil {
		return failure
	}
	ending, stop := linger(ctx, abortTimeout)
	defer stop()
	writing, cancel := context.WithTimeout(ctx, t.timeout)
	defer cancel()
	if err := t.client.retry(writing, func(node link) error {
		err := write(writing, node, t.ref)
		if err != nil {
			if t.due = stepAbort; fromCall(err).canRetry {
				t.client.leave(node)
			}
			if failure := t.catchUp(ending); failure != nil {
				return failure.final()
			}
		}
		return err
	}); err != nil {
		return fromCall(err).withOutcome(NotApplied)
	}
	t.due = stepCommit
	refusal, err := t.ask(ending)
	if err != nil {
		return fromCall(err).withOutcome(Unknown)
	} else if refusal == nil || refusal.Outcome == Applied {
		return nil
	}
	return refusal
}

// catchUp makes the calls that are due, until the next transaction can begin.
func (t *Transactions) catchUp(ctx context.Context) *Error {
	for t.due != stepNone && t.fenced == nil {
		isOpening := t.due == stepOpen
		if refusal, err := t.ask(ctx); err != nil {
			return fromCall(err).withOutcome(NotApplied)
		} else if refusal != nil && isOpening {
			return refusal.withOutcome(NotApplied)
		}
	}
	return t.fenced
}

// ask repeats the call that is due until the coordinator answers. A refusal covers all attempts, so it keeps its outcome.
func (t *Transactions) ask(ctx context.Context) (refusal *Error, err error) {
	err = t.client.retry(ctx, func(node link) error {
		next, err := t.call(ctx, pb.NewTransactionServiceClient(node))
		switch {
		case err == nil:
			t.ref, t.due = next, stepNone
			return nil
		case HasReason(err, "PRODUCER_FENCED"):
			t.fenced = fromCall(err).withOutcome(NotApplied)
		case HasReason(err, "TRANSACTION_EXPIRED") && t.due != stepAbort:
			t.due = stepAbort
		case hasAnyReason(err, "TRANSACTION_EXPIRED", "TRANSACTION_NOT_FOUND", "TRANSACTION_NOT_OPEN"):
			t.due = stepOpen
		default:
			return err
		}
		refusal = fromCall(err)
		return nil
	})
	return refusal, err
}

func (t *Transactions) call(ctx context.Context, service pb.TransactionServiceClient) (*pb.TransactionRef, error) {
	switch t.due {
	case stepCommit:
		response, err := service.CommitTransaction(ctx, &pb.CommitTransactionRequest{Transaction: t.ref})
		return response.GetNext(), err
	case stepAbort:
		response, err := service.AbortTransaction(ctx, &pb.AbortTransactionRequest{Transaction: t.ref})
		return response.GetNext(), err
	}
	t.open.Current = t.ref // so that this holder does not fence its successor
	response, err := service.OpenTransactionalId(ctx, t.open)
	return response.GetTransaction(), err
}

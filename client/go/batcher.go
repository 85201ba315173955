package holdfast

import "context"

const batchEntriesMax = 5000

// errSendAgain is the result of an entry that belongs into the next call, although nothing has failed.
var errSendAgain = &Error{Reason: "UNAVAILABLE", Message: "the node has not taken the record yet", Outcome: NotApplied, canRetry: true}

// batcher lets goroutines share calls. It has one call in progress, and keeps the order of the entries.
// It holds only entries whose caller waits, and has a goroutine only while there are any.
type batcher[In, Out any] struct {
	client *Client
	// call makes one attempt. It returns one output for each input.
	call      func(ctx context.Context, node link, inputs []In) ([]Out, error)
	failureOf func(Out) *Error
	// isIdempotent says that an entry can be repeated after an unknown outcome.
	isIdempotent bool

	monitor
	waiting    []*entry[In, Out]
	sending    []*entry[In, Out]
	cancelCall func()
	isRunning  bool
}

type entry[In, Out any] struct {
	input  In
	bytes  int
	output Out
	err    *Error // of the last attempt

	caller    context.Context
	isSending bool
	isAlone   bool // shares no call with other callers
	isDone    bool
}

// do waits until each entry is done, or ctx ends. It returns the first of their errors.
func (b *batcher[In, Out]) do(ctx context.Context, entries ...*entry[In, Out]) error {
	ctx, cancel := context.WithCancel(ctx) // identifies this caller
	defer cancel()
	b.Lock()
	defer b.Unlock()
	for _, e := range entries {
		e.caller = ctx
	}
	b.waiting = append(b.waiting, entries...)
	if !b.isRunning {
		b.isRunning = true
		go b.run()
	}
	for _, e := range entries {
		if !b.await(ctx, func() bool { return e.isDone }) {
			b.abandon(ctx, entries)
			break
		}
	}
	for _, e := range entries {
		if e.err != nil {
			return e.err
		}
	}
	return nil
}

func (b *batcher[In, Out]) abandon(ctx context.Context, entries []*entry[In, Out]) {
	if len(b.sending) > 0 && len(wanted(b.sending)) == 0 {
		// Only the end of the call tells whether it has reached a node.
		first := b.sending[0]
		b.cancelCall()
		b.await(context.Background(), func() bool { return !first.isSending })
	}
	for _, e := range entries {
		if e.isDone && (e.err == nil || !e.err.canRetry) {
			continue
		} else if e.isSending {
			e.err = expired(ctx.Err(), Unknown)
		} else if e.err == nil {
			e.err = expired(ctx.Err(), NotApplied)
		} else {
			failure := *e.err
			failure.cause, e.err = ctx.Err(), &failure
		}
		e.isDone = true
	}
	b.waiting = wanted(b.waiting)
}

func wanted[In, Out any](entries []*entry[In, Out]) (kept []*entry[In, Out]) {
	for _, e := range entries {
		if !e.isDone && e.caller.Err() == nil {
			kept = append(kept, e)
		}
	}
	return kept
}

func (b *batcher[In, Out]) run() {
	for isRunning := true; isRunning; {
		_ = b.client.retry(b.client.lifetime, b.attempt) // the entries have the errors
		b.Lock()
		isRunning = len(b.waiting) > 0
		b.isRunning = isRunning
		b.Unlock()
	}
}

// attempt returns an error if the next one must wait, and go to the next node.
func (b *batcher[In, Out]) attempt(node link) error {
	b.Lock()
	defer b.Unlock()
	inputs := b.take()
	if len(inputs) == 0 {
		return nil
	}
	first := b.sending[0].caller
	ctx, cancel := context.WithCancel(context.WithoutCancel(first))
	defer cancel()
	b.cancelCall = cancel
	b.Unlock()
	outputs, err := b.call(ctx, node, inputs)
	b.Lock()
	if ctx.Err() != nil && HasReason(err, "UNAVAILABLE") { // all callers have given up
		timeout := expired(first.Err(), fromCall(err).Outcome)
		timeout.canRetry, err = true, timeout
	}
	failure := b.finish(outputs, err)
	if ctx.Err() == nil {
		return failure.orNil()
	} else if first.Err() == context.DeadlineExceeded {
		b.client.leave(node)
	}
	return nil
}

func (b *batcher[In, Out]) take() (inputs []In) {
	for bytes := 0; len(b.waiting) > 0 && len(inputs) < batchEntriesMax; b.waiting = b.waiting[1:] {
		e := b.waiting[0]
		if e.isDone || e.caller.Err() != nil {
			continue
		}
		bytes += e.bytes
		if len(inputs) > 0 && (bytes > requestBytes || b.sending[0].isAlone && b.sending[0].caller != e.caller) {
			break
		}
		e.isSending = true
		b.sending, inputs = append(b.sending, e), append(inputs, e.input)
	}
	if len(b.waiting) == 0 {
		b.waiting = nil // frees the array
	}
	return inputs
}

// finish gives the entries of a call their results, or puts them back. It returns a temporary failure, if there is one.
func (b *batcher[In, Out]) finish(outputs []Out, err error) (temporary *Error) {
	var again []*entry[In, Out]
	isShared := b.sending[0].caller != b.sending[len(b.sending)-1].caller
	for i, e := range b.sending {
		if e.isSending = false; e.isDone {
			continue
		}
		isInDoubt := e.err != nil && e.err.Outcome != NotApplied
		if err != nil {
			e.err = fromCall(err)
		} else if e.err = b.failureOf(outputs[i]); e.err == nil {
			e.output, e.isDone = outputs[i], true
			continue
		}
		if isInDoubt && e.err.Reason != "LEASE_LOST" { // whose outcome covers the earlier attempts
			e.err = e.err.withOutcome(Unknown)
		}
		if e.err.canRetry && e.err != errSendAgain {
			temporary = e.err
		}
		switch isRepeatable := e.err.Outcome == NotApplied || b.isIdempotent; {
		case b.client.lifetime.Err() != nil:
			e.err, e.isDone = e.err.final(), true
			e.err.Message = "the client is closed"
		case isRepeatable && e.err.canRetry:
			again = append(again, e)
		case isRepeatable && err != nil && isShared: // the cause may be the entry of another caller
			e.isAlone, again = true, append(again, e)
		default:
			e.isDone = true
		}
	}
	if b.sending = nil; again != nil {
		b.waiting = append(again, b.waiting...)
	}
	b.notify()
	return temporary
}

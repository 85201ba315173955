package holdfast

import (
	"context"
	"fmt"
	"sync/atomic"

	pb "holdfast.invalid/client/holdfastv1"
)

// Subscription gets the messages whose subjects match. If its node fails, it continues at another one.
type Subscription struct {
	// OnMissed learns of messages that the subscription has not got. Set it before Read. Default: Config.OnRetry.
	OnMissed func(Missed)

	client   *Client
	subjects []string
	lifetime context.Context
	close    func()
	// responses has no buffer, so a slow handler slows the node down.
	responses chan *pb.SubscribeResponse
	err       error // why responses is closed
	current   *pb.SubscribeResponse
	position  atomic.Pointer[string]
	isReading atomic.Bool
}

// Missed describes messages that a subscription has not got.
type Missed struct {
	// Dropped counts the live messages that the node has dropped, because the subscriber was too slow.
	Dropped uint64
	// Deleted has the stored records that were deleted before they were read.
	Deleted []*pb.MissedRecords
	// Reconnected says that the subscription was interrupted, and has got no live messages meanwhile.
	Reconnected bool
}

// Subscribe returns when the node has confirmed the subscription, so it gets all later messages. Call Close at its end.
// The context limits only this call.
func (c *Client) Subscribe(ctx context.Context, request *pb.SubscribeRequest) (*Subscription, error) {
	request = clone(request)
	request.MessagePositions = true
	lifetime, cancel := context.WithCancel(context.WithoutCancel(ctx))
	afterEnd(c.lifetime, lifetime.Done(), cancel)
	s := &Subscription{client: c, subjects: request.Subjects, lifetime: lifetime, close: cancel, responses: make(chan *pb.SubscribeResponse)}
	s.advance(request.GetAfter())
	go func() {
		defer close(s.responses)
		s.err = c.keepOpen(lifetime, func(node link, opened func()) error { return s.stream(node, request, opened) })
		if c.lifetime.Err() != nil {
			s.err = &Error{Reason: "UNAVAILABLE", Message: "the client is closed", Outcome: NotApplied}
		}
	}()
	select {
	case s.current = <-s.responses:
		if s.current == nil {
			cancel()
			return nil, s.err
		}
		s.current.Subscribed = nil // a later one marks a reconnect
		if len(s.current.Messages) == 0 {
			s.advance(s.current.Position)
		}
		return s, nil
	case <-ctx.Done():
		cancel()
		return nil, expired(ctx.Err(), NotApplied)
	}
}

func (s *Subscription) stream(node link, request *pb.SubscribeRequest, opened func()) error {
	ctx, cancel := context.WithCancel(s.lifetime)
	defer cancel()
	stream, err := pb.NewSubjectServiceClient(node).Subscribe(ctx, request)
	for err == nil {
		var response *pb.SubscribeResponse
		if response, err = receive(stream.Recv, cancel); err != nil {
			break
		}
		opened()
		if response.Position != "" {
			request.Begin = &pb.SubscribeRequest_After{After: response.Position}
		}
		select {
		case s.responses <- response:
		case <-s.lifetime.Done():
			return nil
		}
	}
	return err
}

// Read passes each message to the handler. It returns nil when ctx ends, or after Close. If the handler returns an error,
// Read returns it. A later Read continues with the first message that the handler has not finished.
func (s *Subscription) Read(ctx context.Context, handler func(context.Context, *pb.SubjectMessage) error) error {
	if handler == nil {
		return errNoHandler
	} else if s.isReading.Swap(true) {
		return invalid("call Read in one goroutine at a time, or subscribe several times with a Group")
	}
	defer s.isReading.Store(false)
	for s.current != nil {
		s.reportMissed()
		for ; len(s.current.Messages) > 0; s.current.Messages = s.current.Messages[1:] {
			if ctx.Err() != nil || s.lifetime.Err() != nil {
				break
			} else if err := s.deliver(context.WithoutCancel(ctx), s.current.Messages[0], handler); err != nil {
				return err
			}
		}
		if len(s.current.Messages) == 0 {
			s.advance(s.current.Position)
		}
		if ctx.Err() != nil {
			return nil
		} else if s.lifetime.Err() != nil {
			break
		}
		select {
		case s.current = <-s.responses:
		case <-ctx.Done():
			return nil
		}
	}
	for range s.responses { // the goroutine sets err before it closes the channel
	}
	return s.err
}

func (s *Subscription) deliver(ctx context.Context, message *pb.SubjectMessage, handler func(context.Context, *pb.SubjectMessage) error) error {
	before := s.position.Load()
	s.advance(message.GetPosition())
	err := s.client.handle(ctx, message.Record.GetSubject(), message.Record, func(ctx context.Context) error { return handler(ctx, message) })
	if err != nil {
		s.position.Store(before)
	}
	return err
}

func (s *Subscription) reportMissed() {
	missed := Missed{Dropped: s.current.Dropped, Deleted: s.current.Missed, Reconnected: s.current.Subscribed != nil}
	s.current.Dropped, s.current.Missed, s.current.Subscribed = 0, nil, nil
	if s.OnMissed != nil {
		if missed.Dropped > 0 || missed.Deleted != nil || missed.Reconnected {
			s.OnMissed(missed)
		}
		return
	}
	if missed.Dropped > 0 {
		s.client.report(fmt.Errorf("the subscription to %v is too slow: the node has dropped %d live messages", s.subjects, missed.Dropped))
	}
	if missed.Deleted != nil {
		s.client.report(fmt.Errorf("the subscription to %v has missed records that were deleted: %v", s.subjects, missed.Deleted))
	}
	if missed.Reconnected {
		s.client.report(fmt.Errorf("the subscription to %v was interrupted, and may have missed live messages", s.subjects))
	}
}

func (s *Subscription) advance(position string) {
	if position != "" {
		s.position.Store(&position)
	}
}

// Position is the place after the last message that the handler has got, unless it has returned an error for that message.
// A subscription with SubscribeRequest_After continues there. It is empty if there is none, as for live messages.
func (s *Subscription) Position() string {
	if position := s.position.Load(); position != nil {
		return *position
	}
	return ""
}

// Close ends the subscription. It does not wait, so a handler can call it.
func (s *Subscription) Close() {
	s.close()
}

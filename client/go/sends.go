package holdfast

import "context"

// sends follows the calls of Send, Publish and Reply, so that no input is acknowledged before its results are stored.
// It matters for a call in another goroutine, which can outlast the handler that has started it.
type sends struct {
	monitor
	count      uint64
	oldest     uint64 // all earlier calls have returned
	unfinished map[uint64]bool
}

// track runs a call. If it has the context of a handler, and fails after that handler has ended, the input comes again.
func (s *sends) track(ctx context.Context, call func() error) error {
	s.Lock()
	number := s.count
	s.count++
	s.unfinished[number] = true
	s.Unlock()
	defer s.finish(number)
	err := call()
	if in, _ := ctx.Value(inputKey{}).(*input); err != nil && in != nil && in.isOver.Load() {
		in.refuse(fromCall(err))
	}
	return err
}

func (s *sends) finish(number uint64) {
	s.Lock()
	defer s.Unlock()
	delete(s.unfinished, number)
	for s.oldest < s.count && !s.unfinished[s.oldest] {
		s.oldest++
		s.notify()
	}
}

// earlier returns a wait for the calls in progress, or nil if there are none. The wait returns false if ctx ends first.
func (s *sends) earlier() (wait func(context.Context) bool) {
	s.Lock()
	defer s.Unlock()
	end := s.count
	if s.oldest == end {
		return nil
	}
	return func(ctx context.Context) bool {
		s.Lock()
		defer s.Unlock()
		return s.await(ctx, func() bool { return s.oldest >= end })
	}
}

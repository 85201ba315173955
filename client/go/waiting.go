package holdfast

import (
	"context"
	"sync"
	"time"
)

const unlimited = 100 * 365 * 24 * time.Hour

// monitor is a mutex with a condition whose wait a context can end. Both methods need the lock.
type monitor struct {
	sync.Mutex
	changed chan struct{}
}

func (m *monitor) notify() {
	if m.changed != nil {
		close(m.changed)
		m.changed = nil
	}
}

// await returns false if ctx ends first.
func (m *monitor) await(ctx context.Context, condition func() bool) bool {
	for !condition() {
		if ctx.Err() != nil {
			return false
		}
		if m.changed == nil {
			m.changed = make(chan struct{})
		}
		changed := m.changed
		m.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		}
		m.Lock()
	}
	return true
}

// sleep returns false if ctx ends first.
func sleep(ctx context.Context, delay time.Duration) bool {
	timer, cancel := context.WithTimeout(ctx, delay)
	defer cancel()
	<-timer.Done()
	return ctx.Err() == nil
}

// withDefaultTimeout limits a context that has no deadline.
func withDefaultTimeout(ctx context.Context, timeout time.Duration) (context.Context, func()) {
	if _, ok := ctx.Deadline(); ok {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, timeout)
}

// linger returns a context that ends some time after ctx.
func linger(ctx context.Context, delay time.Duration) (context.Context, func()) {
	lingering, cancel := context.WithCancel(context.WithoutCancel(ctx))
	afterEnd(ctx, lingering.Done(), func() {
		sleep(lingering, delay)
		cancel()
	})
	return lingering, cancel
}

// afterEnd calls the function in a goroutine when ctx ends, unless the channel is closed first.
func afterEnd(ctx context.Context, unless <-chan struct{}, call func()) {
	go func() {
		select {
		case <-ctx.Done():
			select {
			case <-unless:
			default:
				call()
			}
		case <-unless:
		}
	}()
}

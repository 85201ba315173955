package holdfast

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	pb "holdfast.invalid/client/holdfastv1"
)

const (
	// The pool prefetches as many jobs as its handlers finish in this time.
	prefetchTime     = 100 * time.Millisecond
	prefetchMax      = 2000
	prefetchBytesMax = 8 << 20
	// Each finished job adds at most so many, because a few quick ones prove little.
	prefetchGrowth = 7
	// A prefetched job that has waited for this time is released, so that an idle worker gets it.
	prefetchWaitMax = time.Second
)

// pool runs the jobs of one Worker.Run, and decides how many to lease.
type pool struct {
	client      *Client
	poll        *pb.PollRequest
	concurrency int
	handler     func(context.Context, *pb.Delivery) error
	settlements *settler
	extensions  sync.Map // a settler for each partition
	// ctx ends when the worker stops. settling ends when the last settlements have had their time.
	ctx, settling     context.Context
	stop, endSettling func()
	fatal             atomic.Pointer[Error] // of a transaction, which has stopped the worker

	monitor
	ready       []*job
	readyBytes  int
	running     int
	unsettled   int // finished or released, but not confirmed
	prefetch    int
	handlerTime time.Duration // a moving average
}

func newPool(ctx context.Context, w *Worker, handler func(context.Context, *pb.Delivery) error) *pool {
	p := &pool{client: w.client, poll: w.poll, concurrency: w.Concurrency, handler: handler, settlements: newSettler(w.client, w.poll)}
	if p.concurrency == 0 {
		p.concurrency = 1
	}
	p.ctx, p.stop = context.WithCancel(ctx)
	p.settling, p.endSettling = context.WithCancel(context.WithoutCancel(ctx))
	return p
}

// awaitRoom returns the number of jobs for the next poll, or 0 if the worker stops.
func (p *pool) awaitRoom() int {
	p.Lock()
	defer p.Unlock()
	if !p.await(p.ctx, func() bool { return p.room() > 0 }) || p.ctx.Err() != nil {
		return 0
	}
	return p.room()
}

func (p *pool) room() int {
	free, chosen := p.concurrency-p.running, int(p.poll.RecordsMax)
	switch {
	case p.unsettled > p.concurrency+2*prefetchMax || p.readyBytes >= prefetchBytesMax:
		return 0
	case chosen > 0 && free > 0:
		return chosen
	case chosen > 0 || len(p.ready) > p.prefetch/2:
		return 0
	}
	return min(free+p.prefetch-len(p.ready), concurrencyMax)
}

func (p *pool) add(deliveries []*pb.Delivery) {
	p.Lock()
	defer p.Unlock()
	now := time.Now()
	for _, delivery := range deliveries {
		j := newJob(p, delivery, now)
		p.ready, p.readyBytes = append(p.ready, j), p.readyBytes+j.bytes
	}
	if p.dispatch(); len(p.ready) > 0 && p.poll.RecordsMax == 0 {
		time.AfterFunc(prefetchWaitMax, func() {
			p.Lock()
			defer p.Unlock()
			p.releaseUntil(now)
		})
	}
}

func (p *pool) takeReady() *job {
	j := p.ready[0]
	p.ready[0], p.ready, p.readyBytes = nil, p.ready[1:], p.readyBytes-j.bytes
	return j
}

// releaseUntil releases the waiting jobs that have arrived at this time or before.
func (p *pool) releaseUntil(arrival time.Time) {
	for len(p.ready) > 0 && !p.ready[0].arrival.After(arrival) {
		p.prefetch = 0
		p.settle(p.takeReady(), release())
	}
	p.notify()
}

func (p *pool) dispatch() {
	for p.running < p.concurrency && len(p.ready) > 0 && p.ctx.Err() == nil && p.client.lifetime.Err() == nil {
		if j := p.takeReady(); j.isLeased() {
			p.running++
			go p.run(j)
		} else {
			p.settle(j, release())
		}
	}
	p.notify()
}

func (p *pool) run(j *job) {
	var err error
	began, hasReturned, in := time.Now(), false, &input{receiver: p.ctx, finish: j.accept, refuse: j.refusal.Store, refusal: j.refusal.Load}
	defer func() {
		if cause := recover(); !hasReturned { // after a panic or runtime.Goexit
			err = fmt.Errorf("the handler has panicked: %v\n%s", cause, debug.Stack())
		}
		in.isOver.Store(true)
		var result *pb.Settlement
		if outcome := in.outcome(); outcome != nil {
			result = j.settlementAfterTransaction(outcome, err)
		} else {
			result = j.settlementAfter(err)
		}
		p.Lock()
		defer p.Unlock()
		p.running--
		p.resize(time.Since(began))
		if result.GetOutcome() == pb.Outcome_OUTCOME_ACCEPT {
			p.accept(j)
		} else {
			p.settle(j, result)
		}
		p.dispatch()
	}()
	err = p.client.handle(context.WithValue(j.leased, inputKey{}, in), p.poll.Topic, j.delivery.Record.GetRecord(),
		func(ctx context.Context) error { return p.handler(ctx, j.delivery) })
	hasReturned = true
}

func (p *pool) resize(handlerTime time.Duration) {
	if p.handlerTime == 0 {
		p.handlerTime = handlerTime
	}
	p.handlerTime += (handlerTime - p.handlerTime) / 8
	needed := min(time.Duration(p.concurrency)*prefetchTime/(p.handlerTime+1), prefetchMax)
	p.prefetch = min(int(needed), p.prefetch+prefetchGrowth)
}

// accept keeps the lease until the earlier sends have returned. The next handler need not wait for that.
func (p *pool) accept(j *job) {
	wait := p.client.sends.earlier()
	if wait == nil && j.refusal.Load() == nil {
		p.settle(j, j.settlementAfter(nil))
		return
	}
	p.unsettled++
	go func() {
		var result *pb.Settlement
		if wait == nil || wait(p.settling) {
			result = j.settlementAfter(j.refusal.Load().orNil())
		} else {
			j.report("is not settled, and can come again", errors.New("earlier sends are still in progress"))
		}
		p.Lock()
		defer p.Unlock()
		p.unsettled--
		p.settle(j, result)
		p.notify()
	}()
}

// settle ends a job without waiting for the node.
func (p *pool) settle(j *job, result *pb.Settlement) {
	j.stopExtending()
	j.endLease()
	if j.delivery = nil; result == nil {
		return
	}
	p.unsettled++
	go func() {
		ctx, cancel := context.WithTimeout(p.settling, p.client.config.RequestTimeout)
		defer cancel()
		isRelease := result.Outcome == pb.Outcome_OUTCOME_RELEASE
		if err := j.send(ctx, result); err != nil && !(isRelease && HasReason(err, "LEASE_LOST")) {
			j.report("is not settled, and can come again", err)
		}
		p.Lock()
		defer p.Unlock()
		p.unsettled--
		p.notify()
	}()
}

// close waits for the running jobs, and then for the settlements.
func (p *pool) close() {
	p.stop()
	p.Lock()
	defer p.Unlock()
	p.releaseUntil(time.Now())
	p.await(context.Background(), func() bool { return p.running == 0 })
	defer p.endSettling()
	defer time.AfterFunc(p.client.stopTimeout(), p.endSettling).Stop()
	p.await(context.Background(), func() bool { return p.unsettled == 0 })
}

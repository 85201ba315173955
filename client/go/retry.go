package holdfast

import (
	"context"
	"fmt"
	"io"
	"log"
	"time"
)

const retryLogSeconds = 10

var errStreamEnded = &Error{Reason: "UNAVAILABLE", Message: "the node has ended the stream", Outcome: NotApplied, canRetry: true}

// retry repeats the attempt until it succeeds, its failure is final, or ctx ends. The error is an *Error.
func (c *Client) retry(ctx context.Context, attempt func(link) error) error {
	outcome := NotApplied
	for delay := time.Duration(0); ; {
		index := c.current.Load()
		node := link{index: index, conn: c.nodes[index], login: c.config.Login, timeout: silenceMax}
		err := attempt(node)
		if err == nil {
			return nil
		}
		failure := *fromCall(err)
		if failure.Outcome != NotApplied {
			outcome = failure.Outcome
		}
		failure.Outcome = outcome
		if failure.canRetry && ctx.Err() != context.Canceled {
			c.leave(node)
		}
		if c.lifetime.Err() != nil {
			failure.Message, failure.canRetry = "the client is closed", false
		}
		if failure.canRetry && ctx.Err() == nil {
			c.reportRetry(node, err)
			if sleep(ctx, delay+failure.retryAfter) {
				if delay < retryDelayMax {
					delay += retryDelay
				}
				continue
			}
		}
		if ctx.Err() != nil {
			failure.cause = ctx.Err()
		}
		return &failure
	}
}

// applyOnce repeats only the attempts that have had no effect. Only ctx limits an attempt.
func (c *Client) applyOnce(ctx context.Context, attempt func(link) error) error {
	return c.retry(ctx, func(node link) error {
		node.timeout = unlimited
		err := attempt(node)
		if failure, ok := err.(*Error); ok && failure.canRetry && failure.Outcome != NotApplied {
			return c.giveUp(node, err)
		}
		return err
	})
}

// keepOpen repeats the attempt for the request timeout. After an attempt has called opened, it does so until ctx ends.
func (c *Client) keepOpen(ctx context.Context, attempt func(node link, opened func()) error) error {
	began, wasOpen := time.Now(), false
	err := c.retry(ctx, func(node link) error {
		hasWorked := false
		err := attempt(node, func() { wasOpen, hasWorked = true, true })
		if err == nil {
			return nil
		}
		if failure := *fromCall(err); hasWorked && failure.Reason == "UNAUTHENTICATED" {
			failure.canRetry = true // the token has expired, and Login may have a new one
			return &failure
		}
		if !wasOpen && time.Since(began) > c.config.RequestTimeout {
			return c.giveUp(node, err)
		}
		return err
	})
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// receive cancels the stream if its node is silent.
func receive[Response any](recv func() (Response, error), cancel func()) (Response, error) {
	silence := time.AfterFunc(silenceMax, cancel)
	response, err := recv()
	if !silence.Stop() && err != nil {
		err = &Error{Reason: "UNAVAILABLE", Message: "the node is silent", Outcome: NotApplied, canRetry: true}
	} else if err == io.EOF {
		err = errStreamEnded
	}
	return response, err
}

// giveUp makes a failure final. The next call goes to the next node.
func (c *Client) giveUp(node link, err error) error {
	c.leave(node)
	return fromCall(err).final()
}

func (c *Client) leave(node link) {
	c.current.CompareAndSwap(node.index, (node.index+1)%int32(len(c.nodes)))
}

func (c *Client) report(err error) {
	if c.config.OnRetry != nil {
		c.config.OnRetry(err)
	} else {
		log.Print("holdfast: ", err)
	}
}

// reportRetry keeps an outage from flooding the log.
func (c *Client) reportRetry(node link, err error) {
	now, last := time.Now().Unix(), c.retryLoggedAt.Load()
	if c.config.OnRetry != nil {
		c.report(err)
	} else if now-last >= retryLogSeconds && c.retryLoggedAt.CompareAndSwap(last, now) {
		c.report(fmt.Errorf("repeating a call that has failed at %s: %w", node.address(), fromCall(err)))
	}
}

// stopTimeout limits the last commit or settlement of a receiver that stops.
func (c *Client) stopTimeout() time.Duration {
	return min(c.config.RequestTimeout, silenceMax)
}

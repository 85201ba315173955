// Package holdfast connects the stubs of package holdfastv1 to a cluster. It adds failover, logins, and the loops of a
// producer, a reader, a consumer and a worker.
package holdfast

import (
	"context"
	"fmt"
	"math/rand"
	"net"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"

	pb "holdfast.invalid/client/holdfastv1"
)

const (
	// A node sends something on each stream every 5 s.
	silenceMax    = 15 * time.Second
	retryDelay    = 100 * time.Millisecond
	retryDelayMax = time.Second
)

// Client sends all calls to one node, and moves to the next node when a call fails. Goroutines can share it.
// It is the connection for any stub: holdfastv1.NewTopicServiceClient(client).
type Client struct {
	config   Config
	nodes    []*grpc.ClientConn
	current  atomic.Int32
	isClosed atomic.Bool
}

// NewClient checks the configuration. It does not wait for a connection.
func NewClient(config Config) (*Client, error) {
	if err := config.fillDefaults(); err != nil {
		return nil, err
	}
	// The gRPC of Debian 12 lacks the successors of WithInsecure and Dial.
	security := grpc.WithInsecure()
	if config.Certificates != "" {
		tls, err := readCertificates(config.Certificates)
		if err != nil {
			return nil, fmt.Errorf("check the certificates in %s: %w", config.Certificates, err)
		}
		security = grpc.WithTransportCredentials(credentials.NewTLS(tls))
	}
	client := &Client{config: config}
	for _, address := range strings.Split(config.Addresses, ",") {
		node, err := dial(strings.TrimSpace(address), security)
		if err != nil {
			client.Close()
			return nil, err
		}
		client.nodes = append(client.nodes, node)
	}
	client.current.Store(rand.New(rand.NewSource(time.Now().UnixNano())).Int31n(int32(len(client.nodes))))
	return client, nil
}

func dial(address string, security grpc.DialOption) (*grpc.ClientConn, error) {
	host, port, _ := net.SplitHostPort(address)
	if number, err := strconv.ParseUint(port, 10, 16); err != nil || number == 0 || host == "" {
		return nil, fmt.Errorf("%q is not HOST:PORT, such as 127.0.0.1:7400", address)
	}
	delays := backoff.DefaultConfig
	delays.MaxDelay = retryDelayMax
	return grpc.Dial("passthrough:///"+address, security, grpc.WithUserAgent("holdfast-go"), grpc.WithNoProxy(),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: delays, MinConnectTimeout: 3 * time.Second}),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 5 * time.Second}),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(80<<20)))
}

// Close ends all calls in progress with an error.
func (c *Client) Close() {
	c.isClosed.Store(true)
	for _, node := range c.nodes {
		_ = node.Close() // fails only if it is closed already
	}
}

// EnsureTopic creates the topic if it is missing. An existing topic keeps its settings.
func (c *Client) EnsureTopic(ctx context.Context, name string, config *pb.TopicConfig) error {
	ctx, cancel := context.WithTimeout(ctx, c.config.RequestTimeout)
	defer cancel()
	return c.retry(ctx, func(node link) error {
		topics := pb.NewTopicServiceClient(node)
		_, err := topics.GetTopic(ctx, &pb.GetTopicRequest{Name: name, Linearizable: true})
		if HasReason(err, "TOPIC_NOT_FOUND") {
			_, err = topics.CreateTopic(ctx, &pb.CreateTopicRequest{Name: name, Config: config})
		}
		if HasReason(err, "TOPIC_EXISTS") {
			return nil
		}
		return err
	})
}

// Invoke makes a unary call for a stub. It does not repeat a write that may have taken effect. The error is an *Error.
func (c *Client) Invoke(ctx context.Context, method string, request, response any, options ...grpc.CallOption) error {
	ctx, cancel := context.WithTimeout(ctx, c.config.RequestTimeout)
	defer cancel()
	return c.retry(ctx, func(node link) error {
		if hasNoSideEffects(method) {
			return node.Invoke(ctx, method, request, response, options...)
		}
		node.timeout = c.config.RequestTimeout
		err := node.Invoke(ctx, method, request, response, options...)
		if failure, ok := err.(*Error); ok && failure.canRetry && failure.Outcome != NotApplied {
			return c.giveUp(node, err)
		}
		return err
	})
}

func hasNoSideEffects(method string) bool {
	found, _ := protoregistry.GlobalFiles.FindDescriptorByName(protoreflect.FullName(strings.ReplaceAll(method[1:], "/", ".")))
	return found != nil && found.Options().(*descriptorpb.MethodOptions).GetIdempotencyLevel() == descriptorpb.MethodOptions_NO_SIDE_EFFECTS
}

// NewStream opens a stream for a stub, on a node that is connected. It does not open the stream again after a failure.
func (c *Client) NewStream(ctx context.Context, kind *grpc.StreamDesc, method string, options ...grpc.CallOption) (grpc.ClientStream, error) {
	patience, cancel := context.WithTimeout(ctx, c.config.RequestTimeout)
	defer cancel()
	var stream grpc.ClientStream
	err := c.retry(patience, func(node link) (err error) {
		stream, err = node.NewStream(ctx, kind, method, options...)
		return err
	})
	return stream, err
}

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
		if failure.canRetry && ctx.Err() == nil && !c.isClosed.Load() {
			c.report(err)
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

// giveUp makes a failure final. The next call goes to the next node.
func (c *Client) giveUp(node link, err error) error {
	c.leave(node)
	failure := *fromCall(err)
	failure.canRetry = false
	return &failure
}

func (c *Client) leave(node link) {
	c.current.CompareAndSwap(node.index, (node.index+1)%int32(len(c.nodes)))
}

func (c *Client) report(err error) {
	if c.config.OnRetry != nil {
		c.config.OnRetry(err)
	}
}

// sleep returns false if ctx ends first.
func sleep(ctx context.Context, delay time.Duration) bool {
	timer, cancel := context.WithTimeout(ctx, delay)
	defer cancel()
	<-timer.Done()
	return ctx.Err() == nil
}

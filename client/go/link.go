package holdfast

import (
	"context"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
)

// link is the connection of a stub for one attempt on one node.
type link struct {
	index   int32
	conn    *grpc.ClientConn
	login   Login
	timeout time.Duration // of a unary call
}

func (l link) Invoke(ctx context.Context, method string, request, response any, options ...grpc.CallOption) error {
	ctx, cancel := context.WithTimeout(ctx, l.timeout)
	defer cancel()
	ctx, err := l.logIn(ctx)
	if err != nil {
		return err
	}
	var reached peer.Peer
	if err = l.conn.Invoke(ctx, method, request, response, append([]grpc.CallOption{grpc.Peer(&reached)}, options...)...); err == nil {
		return nil
	}
	failure := fromCall(err)
	if reached.Addr == nil {
		failure.Outcome = NotApplied
	}
	return failure
}

func (l link) NewStream(ctx context.Context, kind *grpc.StreamDesc, method string, options ...grpc.CallOption) (grpc.ClientStream, error) {
	ctx, err := l.logIn(ctx)
	if err != nil {
		return nil, err
	}
	return l.conn.NewStream(ctx, kind, method, options...)
}

func (l link) logIn(ctx context.Context) (context.Context, error) {
	if l.login == nil {
		return ctx, nil
	}
	header, err := l.login(ctx)
	if err != nil {
		return nil, &Error{Reason: "UNAUTHENTICATED", Message: "cannot get the credentials: " + err.Error(), Outcome: NotApplied,
			canRetry: true, retryAfter: retryDelayMax, cause: err}
	}
	return metadata.AppendToOutgoingContext(ctx, "authorization", header), nil
}

func (l link) address() string {
	return strings.TrimPrefix(l.conn.Target(), "passthrough:///")
}

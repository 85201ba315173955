// Package holdfastotel carries the trace context of OpenTelemetry from a producer to the handlers of its records.
package holdfastotel

import (
	"context"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"

	holdfast "holdfast.invalid/client"
	pb "holdfast.invalid/client/holdfastv1"
)

// Trace returns the configuration with both hooks set. Each outgoing record gets the W3C context of its call, and each
// handler runs in a span whose parent is that context. The spans come from the global provider.
func Trace(config holdfast.Config) holdfast.Config {
	config.OnSend, config.OnReceive = OnSend, OnReceive
	return config
}

// OnSend is the hook that writes the headers traceparent and tracestate.
func OnSend(ctx context.Context, record *pb.Record) {
	propagation.TraceContext{}.Inject(ctx, headers{record})
}

// OnReceive is the hook that runs a handler in a span.
func OnReceive(ctx context.Context, source string, record *pb.Record, handle func(context.Context) error) error {
	ctx = propagation.TraceContext{}.Extract(ctx, headers{record})
	ctx, span := otel.Tracer("holdfast.invalid/client").Start(ctx, "process "+source, trace.WithSpanKind(trace.SpanKindConsumer),
		trace.WithAttributes(attribute.String("messaging.system", "holdfast"), attribute.String("messaging.destination.name", source)))
	defer span.End()
	err := handle(ctx)
	if err != nil {
		span.RecordError(err)
		span.SetStatus(codes.Error, err.Error())
	}
	return err
}

type headers struct{ record *pb.Record }

func (h headers) Get(name string) string {
	for _, header := range h.record.GetHeaders() {
		if header.GetName() == name {
			return string(header.Value)
		}
	}
	return ""
}

// Set replaces the header of a record that is sent on.
func (h headers) Set(name, value string) {
	var kept []*pb.Header
	for _, header := range h.record.Headers {
		if header.GetName() != name {
			kept = append(kept, header)
		}
	}
	h.record.Headers = append(kept, &pb.Header{Name: name, Value: []byte(value)})
}

func (h headers) Keys() (names []string) {
	for _, header := range h.record.GetHeaders() {
		names = append(names, header.GetName())
	}
	return names
}

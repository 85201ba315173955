package holdfast

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "holdfast.invalid/client/holdfastv1"
)

// Outcome says whether a write that failed has taken effect.
type Outcome string

// The values of Outcome.
const (
	NotApplied Outcome = "NOT_APPLIED"
	Unknown    Outcome = "UNKNOWN"
	Applied    Outcome = "APPLIED"
)

// Error is the failure of a call, or of one record.
type Error struct {
	// Reason is an ErrorReason of the API such as TOPIC_NOT_FOUND, or RECORDS_DELETED, or the name of a code of gRPC.
	Reason  string
	Message string
	Outcome Outcome

	canRetry   bool
	retryAfter time.Duration
	cause      error
	// rackAddress is a node in the client's rack, where the stream should continue.
	rackAddress string
}

func (e *Error) Error() string {
	return e.Message + " (" + e.Reason + ", " + string(e.Outcome) + ")"
}

// Unwrap returns the error of the context, the Login or gRPC that has ended the call.
func (e *Error) Unwrap() error { return e.cause }

// HasReason reports whether err is an Error with this reason.
func HasReason(err error, reason string) bool {
	return hasAnyReason(err, reason)
}

func hasAnyReason(err error, reasons ...string) bool {
	var failure *Error
	if errors.As(err, &failure) && failure != nil {
		for _, reason := range reasons {
			// A code of gRPC is spelled like Unimplemented.
			if strings.EqualFold(failure.Reason, reason) {
				return true
			}
		}
	}
	return false
}

// orNil avoids an error that is not nil, but holds a nil pointer.
func (e *Error) orNil() error {
	if e == nil {
		return nil
	}
	return e
}

// final returns a copy that is not retried.
func (e *Error) final() *Error {
	failure := *e
	failure.canRetry = false
	return &failure
}

func (e *Error) withOutcome(outcome Outcome) *Error {
	failure := *e
	failure.Outcome = outcome
	return &failure
}

func invalid(format string, values ...any) *Error {
	return &Error{Reason: "INVALID_REQUEST", Message: fmt.Sprintf(format, values...), Outcome: NotApplied}
}

func tooShort(name string, duration time.Duration) *Error {
	return invalid("give %s at least 1 ms, with a unit as in 30 * time.Second: it is %v", name, duration)
}

func expired(cause error, outcome Outcome) *Error {
	return &Error{Reason: "DEADLINE_EXPIRED", Message: "the call has no result: " + cause.Error(), Outcome: outcome, cause: cause}
}

func fromCall(err error) *Error {
	if failure, ok := err.(*Error); ok {
		return failure
	}
	result, isStatus := status.FromError(err)
	failure := &Error{Reason: result.Code().String(), Message: result.Message(), Outcome: Unknown, cause: err}
	switch result.Code() {
	case codes.Unavailable, codes.Unknown, codes.Canceled:
		failure.Reason, failure.canRetry = "UNAVAILABLE", isStatus
	case codes.ResourceExhausted:
		// The node's gRPC library refuses such a request, and adds no details.
		if strings.HasPrefix(failure.Message, "gRPC message exceeds maximum size") {
			failure.Reason, failure.Outcome = "RECORD_TOO_LARGE", NotApplied
		}
	case codes.Unimplemented:
		failure.Outcome = NotApplied
	case codes.DeadlineExceeded:
		failure.Reason, failure.canRetry = "DEADLINE_EXPIRED", true
	}
	for _, detail := range result.Details() {
		switch detail := detail.(type) {
		case *errdetails.ErrorInfo:
			failure.Reason, failure.Outcome = detail.Reason, outcomeOf(detail.Metadata["outcome"])
			failure.rackAddress = detail.Metadata["rack_address"]
		case *errdetails.RetryInfo:
			failure.canRetry, failure.retryAfter = true, detail.RetryDelay.AsDuration()
		}
	}
	return failure
}

func fromItem(item *pb.ItemError) *Error {
	if item == nil {
		return nil
	}
	return &Error{
		Reason:     strings.TrimPrefix(item.Reason.String(), "ERROR_REASON_"),
		Message:    item.Message,
		Outcome:    outcomeOf(strings.TrimPrefix(item.Outcome.String(), "WRITE_OUTCOME_")),
		canRetry:   item.RetryAfter != nil,
		retryAfter: item.RetryAfter.AsDuration(),
	}
}

func outcomeOf(name string) Outcome {
	if outcome := Outcome(name); outcome == NotApplied || outcome == Applied {
		return outcome
	}
	return Unknown
}

package api

import (
	"context"
	"errors"
	"math"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	"connectrpc.com/connect"
	"golang.org/x/net/http2"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/prover/plaintext"
)

// Headers of errors: trailers in gRPC and in streams.
const (
	headerCode       = "Rpp-Code"
	headerRetryAfter = "Retry-After"
)

// messageBytesMax bounds the message of an error, which may repeat what it is about.
const messageBytesMax = 4 << 10

// wireStatus is what a kind becomes: a code of connect and an HTTP status.
type wireStatus struct {
	code   connect.Code
	status int
}

var wireStatusByKind = map[fault.Kind]wireStatus{
	fault.Invalid:         {connect.CodeInvalidArgument, http.StatusBadRequest},
	fault.Unauthenticated: {connect.CodeUnauthenticated, http.StatusUnauthorized},
	fault.Denied:          {connect.CodePermissionDenied, http.StatusForbidden},
	fault.NotFound:        {connect.CodeNotFound, http.StatusNotFound},
	fault.Conflict:        {connect.CodeAborted, http.StatusConflict},
	fault.Exhausted:       {connect.CodeResourceExhausted, http.StatusTooManyRequests},
	fault.NoSpace:         {connect.CodeResourceExhausted, http.StatusInsufficientStorage},
	fault.Unavailable:     {connect.CodeUnavailable, http.StatusServiceUnavailable},
	fault.Rejected:        {connect.CodeFailedPrecondition, http.StatusUnprocessableEntity},
	fault.Corrupt:         {connect.CodeDataLoss, http.StatusInternalServerError},
	fault.Internal:        {connect.CodeInternal, http.StatusInternalServerError},
}

// httpStatusOf is the HTTP status of an error, 0 for a code that nobody knows.
func httpStatusOf(code fault.Code) int {
	if code == fault.CodeTooBig {
		return http.StatusRequestEntityTooLarge
	}
	return wireStatusByKind[fault.KindOf(code)].status
}

// toWire makes what is sent of an error; leader, if known, goes with no-leader. What is
// not a *fault.Error is nobody's business but the log's.
func toWire(err error, leader string) *connect.Error {
	var connectErr *connect.Error
	if errors.As(err, &connectErr) {
		return connectErr
	}
	var e *fault.Error
	if !errors.As(err, &e) {
		switch {
		case errors.Is(err, context.Canceled):
			return connect.NewError(connect.CodeCanceled, errors.New("cancelled"))
		case errors.Is(err, context.DeadlineExceeded):
			return connect.NewError(connect.CodeDeadlineExceeded, errors.New("the call's deadline has passed"))
		}
		e = fault.New(fault.CodeInternal, "the node had an internal error")
	}
	out := connect.NewError(wireStatusByKind[e.Kind].code, errors.New(plaintext.Screen(e.Message, messageBytesMax)))
	detail := &rppv1.ErrorDetail{Code: string(e.Code), Remedy: e.Remedy, RetryAfterMs: e.RetryAfter.Milliseconds()}
	if e.Code == fault.CodeNoLeader {
		detail.Leader = leader
	}
	if d, err := connect.NewErrorDetail(detail); err == nil {
		out.AddDetail(d)
	}
	out.Meta().Set(headerCode, string(e.Code))
	if e.RetryAfter > 0 {
		out.Meta().Set(headerRetryAfter, strconv.Itoa(int(math.Ceil(e.RetryAfter.Seconds()))))
	}
	return out
}

// FromError turns what a call returned into the error that the other side made. An error
// without a detail was made before any of ours: by a connection, a proxy, or the decoding
// of a message. Nil stays nil.
func FromError(err error) *fault.Error {
	if err == nil {
		return nil
	}
	var e *fault.Error
	if errors.As(err, &e) {
		return e
	}
	if stall, ok := errors.AsType[*stallError](err); ok {
		e = fault.New(fault.CodeUnreachable, "%w", err)
		e.Message = stall.Error()
		return e
	}
	var connectErr *connect.Error
	if !errors.As(err, &connectErr) {
		return fault.New(fault.CodeUnreachable, "%w", err)
	}
	if detail := detailOf(connectErr); detail != nil {
		return &fault.Error{
			Kind: kindOf(detail.Code, connectErr.Code()), Code: fault.Code(detail.Code), Message: connectErr.Message(),
			Remedy: detail.Remedy, RetryAfter: time.Duration(detail.RetryAfterMs) * time.Millisecond, Err: connectErr,
		}
	}
	code, ok := faultCodeByConnectCode[connectErr.Code()]
	if isTruncated(connectErr) {
		code, ok = fault.CodeUnreachable, true
	}
	if !ok {
		code = fault.CodeInternal
	}
	e = fault.New(code, "%w", err)
	if op, ok := errors.AsType[*net.OpError](err); ok && isCertificateRefused(op) {
		e.Remedy = "the node refuses this identity; if it was removed, use another identity or join again"
	}
	return e
}

// isTruncated says that an answer ended before it was whole, whatever reason the other side has: a
// node that passes a call on may have lost the leader, or close down itself.
func isTruncated(err *connect.Error) bool {
	return errors.As(err, new(http2.StreamError)) ||
		!connect.IsWireError(err) && strings.Contains(err.Message(), "incomplete envelope") // whatever ended the connection
}

// faultCodeByConnectCode is what an error without a detail means.
var faultCodeByConnectCode = map[connect.Code]fault.Code{
	connect.CodeInvalidArgument:   fault.CodeField,
	connect.CodeResourceExhausted: fault.CodeTooBig, // ours of this code have a detail
	connect.CodeUnauthenticated:   fault.CodeUnauthenticated,
	connect.CodePermissionDenied:  fault.CodeDenied,
	connect.CodeUnimplemented:     fault.CodeVersion,
	connect.CodeUnavailable:       fault.CodeUnreachable,
	connect.CodeCanceled:          fault.CodeUnreachable,
	connect.CodeDeadlineExceeded:  fault.CodeUnreachable,
	connect.CodeUnknown:           fault.CodeUnreachable, // the connection broke in between
}

// kindOf is the kind of a code, of a newer release's too.
func kindOf(code string, connectCode connect.Code) fault.Kind {
	if kind := fault.KindOf(fault.Code(code)); kind != 0 {
		return kind
	}
	best := fault.Internal
	for kind, w := range wireStatusByKind {
		if w.code == connectCode && kind < best {
			best = kind
		}
	}
	return best
}

// detailOf finds the detail of an error, nil if it has none.
func detailOf(err *connect.Error) *rppv1.ErrorDetail {
	for _, d := range err.Details() {
		if v, e := d.Value(); e == nil {
			if detail, ok := v.(*rppv1.ErrorDetail); ok && detail.Code != "" {
				return detail
			}
		}
	}
	return nil
}

// LeaderIn is the address that an error advises to ask instead, empty if none.
func LeaderIn(err error) string {
	var connectErr *connect.Error
	if errors.As(err, &connectErr) {
		if d := detailOf(connectErr); d != nil {
			return d.Leader
		}
	}
	return ""
}

// wasNeverSent says that a call did not reach anybody: no connection was made. The errors of
// ours that did not come over the wire are those of whoever dials.
func wasNeverSent(err error) bool {
	if connectErr, ok := errors.AsType[*connect.Error](err); ok { // A stream has already wrapped it in an error of ours.
		err = connectErr
	}
	var op *net.OpError
	var dialErr *fault.Error
	if errors.As(err, &dialErr) {
		return true
	}
	return errors.As(err, &op) && (op.Op == "dial" || isCertificateRefused(op))
}

// isCertificateRefused reports a failed handshake. In TLS 1.3, a client learns of it only when it reads the first answer.
func isCertificateRefused(op *net.OpError) bool {
	return op.Op == "remote error" && strings.Contains(op.Error(), "bad certificate")
}

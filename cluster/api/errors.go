package api

import (
	"context"
	"errors"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connectproto"
	"golang.org/x/net/http2"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/prover/platform/plaintext"
)

// This file converts errors between *fault.Error, which backends and clients use, and *connect.Error, which is sent.
// The fault code, the remedy and the retry delay travel in an rppv1.ErrorDetail. toWire encodes an error, and FromError
// decodes it.

// Headers of an error response (see errorHeaders). gRPC sends them as trailers. A Connect stream has them in its last
// message, and writeError also sets them as headers.
const (
	headerCode       = "Rpp-Code"
	headerRetryAfter = "Retry-After"
)

// messageBytesMax bounds the message of an error, which may quote the request.
const messageBytesMax = 4 << 10

// wireStatus is the Connect code and the HTTP status that represent a fault.Kind.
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

// httpStatusOf returns the HTTP status for a fault code, or 0 if the code is unknown.
func httpStatusOf(code fault.Code) int {
	if code == fault.CodeTooBig {
		return http.StatusRequestEntityTooLarge
	}
	return wireStatusByKind[fault.KindOf(code)].status
}

// toWire converts an error to the form that is sent to the caller. leader is the leader's address, or empty, and is sent
// with a CodeNoLeader error. If err is or wraps a *connect.Error, that error is returned unchanged. Any other error
// that is neither a *fault.Error nor a context's error becomes a generic internal error, because its text is not meant
// for the caller.
func toWire(err error, leader string) *connect.Error {
	var connectErr *connect.Error
	if errors.As(err, &connectErr) {
		return connectErr
	}
	var e *fault.Error
	if !errors.As(err, &e) {
		switch {
		case errors.Is(err, context.Canceled):
			return connect.NewError(connect.CodeCanceled, "cancelled")
		case errors.Is(err, context.DeadlineExceeded):
			return connect.NewError(connect.CodeDeadlineExceeded, "the call's deadline has passed")
		}
		e = fault.New(fault.CodeInternal, "the node had an internal error")
	}
	out := connect.NewError(wireStatusByKind[e.Kind].code, plaintext.Screen(e.Message, messageBytesMax))
	detail := &rppv1.ErrorDetail{Code: string(e.Code), Remedy: e.Remedy, RetryAfterMs: e.RetryAfter.Milliseconds()}
	if e.Code == fault.CodeNoLeader {
		detail.Leader = leader
	}
	if d, err := connectproto.NewErrorDetail(detail); err == nil {
		out = out.WithDetail(d)
	}
	return out
}

// errorHeaders returns the headers that repeat the detail of an error. An error of another node has none.
func errorHeaders(err *connect.Error) http.Header {
	detail := detailOf(err)
	if detail == nil || err.IsRemote() {
		return nil
	}
	h := http.Header{headerCode: {detail.Code}}
	if detail.RetryAfterMs > 0 {
		h.Set(headerRetryAfter, strconv.FormatInt((detail.RetryAfterMs+999)/1000, 10))
	}
	return h
}

// asOwn returns a copy of an error that the connect library sends in full. Otherwise the library would replace the error
// of a call to another node with an empty internal error.
func asOwn(err *connect.Error) *connect.Error {
	own := connect.NewError(err.Code(), err.Message())
	for _, d := range err.Details() {
		own = own.WithDetail(d)
	}
	return own
}

// FromError converts the error of a call to the *fault.Error that the server has returned. An error without an
// rppv1.ErrorDetail comes from elsewhere, such as the connection, a proxy or the decoding of a message, and gets the
// closest fault code. FromError returns nil for nil.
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
	if IsCertificateRefused(err) {
		e.Remedy = "the node refuses this identity; if it was removed, use another identity or join again"
	}
	return e
}

// isTruncated reports whether a response was cut off by a stream reset or inside a message. For example, a forwarding
// voter may have lost its connection to the leader, or may be shutting down.
func isTruncated(err *connect.Error) bool {
	isFromServer := err.Unwrap() == nil // A cause is never sent. IsRemote is true for every error of a client.
	return errors.As(err, new(http2.StreamError)) ||
		!isFromServer && strings.Contains(err.Message(), "incomplete envelope") // the connection ended inside a message
}

// faultCodeByConnectCode gives the fault code for an error that has no rppv1.ErrorDetail.
var faultCodeByConnectCode = map[connect.Code]fault.Code{
	connect.CodeInvalidArgument:   fault.CodeField,
	connect.CodeResourceExhausted: fault.CodeTooBig, // the library's size limit; an overload would have a detail
	connect.CodeUnauthenticated:   fault.CodeUnauthenticated,
	connect.CodePermissionDenied:  fault.CodeDenied,
	connect.CodeUnimplemented:     fault.CodeVersion,
	connect.CodeUnavailable:       fault.CodeUnreachable,
	connect.CodeCanceled:          fault.CodeUnreachable,
	connect.CodeDeadlineExceeded:  fault.CodeUnreachable,
	connect.CodeUnknown:           fault.CodeUnreachable, // the connection broke during the call
}

// kindOf returns the kind of a fault code. For a code that only a newer release knows, it derives the kind from the
// Connect code. If several kinds match, it takes the lowest, so that the result does not depend on the map's order.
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

// detailOf returns the rppv1.ErrorDetail of an error, or nil if there is none.
func detailOf(err *connect.Error) *rppv1.ErrorDetail {
	for _, d := range err.Details() {
		if v, e := connectproto.UnmarshalErrorDetail(d); e == nil {
			if detail, ok := v.(*rppv1.ErrorDetail); ok && detail.Code != "" {
				return detail
			}
		}
	}
	return nil
}

// LeaderIn returns the leader's address from an error that redirects the caller, or an empty string.
func LeaderIn(err error) string {
	var connectErr *connect.Error
	if errors.As(err, &connectErr) {
		if d := detailOf(connectErr); d != nil {
			return d.Leader
		}
	}
	return ""
}

// wasNeverSent reports whether a call failed before any node could receive it: the dial failed, the server refused the
// client's certificate, or the client's own dialler returned a *fault.Error. A *fault.Error inside a *connect.Error
// cannot be the server's, because the server's faults arrive as an rppv1.ErrorDetail.
func wasNeverSent(err error) bool {
	// faultStream wraps a *fault.Error around the *connect.Error. Strip it, so that it is not taken for the dialler's.
	if connectErr, ok := errors.AsType[*connect.Error](err); ok {
		err = connectErr
	}
	var op *net.OpError
	var dialErr *fault.Error
	if errors.As(err, &dialErr) {
		return true
	}
	return errors.As(err, &op) && (op.Op == "dial" || IsCertificateRefused(op))
}

// IsCertificateRefused reports whether the server has refused the client's certificate. In TLS 1.3, the client learns
// this only at its first read, so it is not a dial error.
func IsCertificateRefused(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return ok && op.Op == "remote error" && strings.Contains(op.Error(), "bad certificate")
}

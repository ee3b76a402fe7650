package api

import (
	"context"
	"errors"
	"io"
	"iter"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"
)

// retryTransport carries the calls of a Client's generated clients. It retries unary calls, as the comment of Client
// describes. For streams, it only converts the errors.
type retryTransport struct {
	c    *Client
	once *connect.Client // makes a single attempt
}

func newRetryTransport(c *Client) retryTransport {
	return retryTransport{c, connect.NewClient(connecthttp.NewTransport(addressingClient{c}, placeholderURL,
		connecthttp.WithCodecs(&binaryCodec{}),
		connecthttp.WithCompressors(),   // This disables gzip.
		connecthttp.WithReadMaxBytes(0), // addressingClient applies the route's limit, if there is one.
	), withRequestContext)}
}

func (t retryTransport) NewClientStream(ctx context.Context, spec connect.Spec) (connect.ClientStream, error) {
	if spec.StreamType == connect.StreamTypeUnary && ctx.Value(singleAttemptKey{}) == nil {
		return &retriedCall{transport: t, ctx: ctx, spec: spec}, nil
	}
	stream, err := t.once.CallClientStream(ctx, spec)
	if err != nil || spec.StreamType == connect.StreamTypeUnary {
		return stream, err
	}
	// This opens a stream of requests at once, instead of with its first message.
	if err := stream.SendHeaders(); err != nil {
		_ = stream.Close() // The stream has failed already.
		return nil, err
	}
	return faultStream{stream}, nil
}

// retriedCall is a unary call in the form of a stream. It keeps the request, and makes all attempts in Receive.
type retriedCall struct {
	transport retryTransport
	ctx       context.Context
	spec      connect.Spec
	request   any
}

func (c *retriedCall) Send(request any) error {
	c.request = request
	return nil
}

func (c *retriedCall) Receive(response any) error {
	return c.transport.c.callWithRetry(c.ctx, c.spec.Procedure, c.request, func(ctx context.Context) error {
		return c.transport.once.CallUnary(ctx, c.spec, c.request, response)
	})
}

func (*retriedCall) SendHeaders() error { return nil }
func (*retriedCall) CloseSend() error   { return nil }
func (*retriedCall) Close() error       { return nil }

// requestContextKey has the context that addressingClient gives an HTTP request.
type requestContextKey struct{}

// withRequestContext is an interceptor that provides that context. The connect library's own context is unsuitable for
// two reasons. The library cancels it before closing the response, so a call could return before its connection is idle,
// and CloseIdleConnections would miss the connection. A call that an http.RoundTripper makes with it would also write to
// the connect.CallInfo of the outer call.
func withRequestContext(next connect.ClientFunc) connect.ClientFunc {
	return func(ctx context.Context, spec connect.Spec) (connect.ClientStream, error) {
		request, _ := connect.NewClientContext(ctx)
		return next(context.WithValue(ctx, requestContextKey{}, request), spec)
	}
}

// faultStream converts the errors of a stream's Receive, except io.EOF, to *fault.Error.
type faultStream struct{ connect.ClientStream }

func (t faultStream) Receive(m any) error {
	err := t.ClientStream.Receive(m)
	if err == nil || errors.Is(err, io.EOF) {
		return err
	}
	return FromError(err)
}

// Messages returns the messages of a stream until its end. If the stream fails, the last pair is nil and the error.
func Messages[M any](stream interface{ Receive() (*M, error) }) iter.Seq2[*M, error] {
	return func(yield func(*M, error) bool) {
		for {
			m, err := stream.Receive()
			if errors.Is(err, io.EOF) || !yield(m, err) || err != nil {
				return
			}
		}
	}
}

package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	"connectrpc.com/connect/v2"

	"rpp-node/cluster/network/identity"
)

// This file keeps slow transfers from being mistaken for stalled calls. A progressReporter tells the client that its
// upload is still arriving, and a route's timeout does not count the time in which bytes are transferred.

// headerProgress asks a node to send the informational response 102 (Processing) repeatedly while the request's body
// arrives. The client's watchdog counts these responses as progress.
const headerProgress = "Rpp-Progress"

// progressReporter is a request body that sends those responses as it is read, at most one in each progressInterval.
type progressReporter struct {
	io.ReadCloser

	mu         sync.Mutex          // guards the following; the body of a forwarded call is read by another goroutine
	writer     http.ResponseWriter // nil once the answer may have begun
	lastReport time.Time
}

// reportProgress wraps the body of an upload if its client has asked for reports. Only the node that has the client's
// connection reports. A leader therefore does not report on a call that another voter has forwarded.
func (w *responseWriter) reportProgress(r *http.Request, rt *route, c Caller) {
	isUpload := rt.class == classLarge || rt.class == classPeer || rt.action == identity.ClusterRestore
	wantsReports := r.Header.Get(headerProgress) != "" && r.ProtoMajor == 2
	if isUpload && wantsReports && !c.Forwarded {
		w.reporter = &progressReporter{ReadCloser: r.Body, writer: w.ResponseWriter, lastReport: time.Now()}
		r.Body = w.reporter
	}
}

func (p *progressReporter) Read(b []byte) (int, error) {
	n, err := p.ReadCloser.Read(b)
	p.mu.Lock()
	defer p.mu.Unlock()
	if n > 0 && p.writer != nil && time.Since(p.lastReport) >= progressInterval {
		p.lastReport = time.Now()
		p.writer.WriteHeader(http.StatusProcessing)
	}
	return n, err
}

// stop ends the reports. It does nothing if p is nil.
func (p *progressReporter) stop() {
	if p != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.writer = nil
	}
}

// withHandlerTimeout is an interceptor that applies the route's timeout to a unary handler. The timeout starts when the
// request has arrived, and does not cover the sending of the answer, so a slow link uses none of it.
func withHandlerTimeout(next connect.ServerFunc) connect.ServerFunc {
	return func(ctx context.Context, spec connect.Spec, stream connect.ServerStream) error {
		rt := callOf(ctx).route
		if rt.timeout == 0 {
			return next(ctx, spec, stream)
		}
		call := &timedCall{Context: ctx, ServerStream: stream, timeout: rt.timeout, cancel: func() {}}
		defer func() { call.cancel() }()
		err := next(call, spec, call)
		// If the route's timeout has expired, and not the caller's deadline, the error names the node's limit.
		if call.Err() == context.DeadlineExceeded && ctx.Err() == nil && connect.CodeOf(err) == connect.CodeDeadlineExceeded {
			err = connect.Errorf(connect.CodeDeadlineExceeded, "the call was not finished within the node's limit of %s", rt.timeout)
		}
		return err
	}
}

// timedCall is both the stream and the context of a unary call. An interceptor must pass the context on before the
// request has arrived, so Receive adds the deadline later. The generated code does not use the context before then.
// Receive also decodes a body that has bypassed the connect library.
type timedCall struct {
	context.Context
	connect.ServerStream
	timeout time.Duration
	cancel  context.CancelFunc
}

func (c *timedCall) Receive(request any) error {
	if err := c.ServerStream.Receive(request); err != nil {
		return err
	}
	c.Context, c.cancel = context.WithTimeout(c.Context, c.timeout)
	return decodeBulk(c, request)
}

func (c *timedCall) Send(response any) error {
	c.cancel()
	return c.ServerStream.Send(response)
}

var errForwardingStalled = errors.New("the forwarded call made no progress")

// withForwardingTimeout returns a request that ends once neither its body nor its answer has advanced for the given time.
func withForwardingTimeout(w *responseWriter, r *http.Request, limit time.Duration) (_ *http.Request, stop func()) {
	ctx, cancel := context.WithCancelCause(r.Context())
	timer := time.AfterFunc(limit, func() {
		cancel(fmt.Errorf("%w within the node's limit of %s", errForwardingStalled, limit))
	})
	w.onProgress = func() { timer.Reset(limit) }
	r = r.WithContext(ctx)
	r.Body = notifyingBody{r.Body, w.onProgress}
	return r, func() {
		timer.Stop()
		cancel(nil)
	}
}

// notifyingBody calls a function whenever bytes have arrived.
type notifyingBody struct {
	io.ReadCloser
	onProgress func()
}

func (b notifyingBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if n > 0 {
		b.onProgress()
	}
	return n, err
}

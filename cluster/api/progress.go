package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/textproto"
	"sync"
	"sync/atomic"
	"time"

	"connectrpc.com/connect/v2"

	"rpp-node/cluster/internal/transfer/pacing"
	"rpp-node/cluster/network/identity"
)

// This file keeps slow transfers from being mistaken for stalled calls. A progressReporter tells the client that its
// upload, or a transfer between voters on its behalf, still advances. A route's timeout does not count that time either.

// headerProgress asks a node to send the informational response 102 (Processing) repeatedly while the request's body
// arrives, or while the node moves files for the call. The client's watchdog counts these responses as progress.
const headerProgress = "Rpp-Progress"

// progressForVoter is the value of headerProgress in a forwarded call. A voter of 0.9.0 passes its client's value on, and
// would take a report for the beginning of the answer.
const progressForVoter = "voter"

// progressReporter is a request body that sends those responses as it is read, at most one in each progressInterval.
type progressReporter struct {
	io.ReadCloser
	isDue atomic.Bool // reportSoon has started a timer

	mu         sync.Mutex          // guards the following; the body of a forwarded call is read by another goroutine
	writer     http.ResponseWriter // nil once the answer may have begun
	lastReport time.Time
}

// reportProgress begins the reports if the client has asked for them. Only the node that has the client's connection
// reports on the body. A leader therefore reports only its own transfers for a call that another voter has forwarded.
func (w *responseWriter) reportProgress(r *http.Request, rt *route, c Caller) {
	hasTransfer := rt.movesFiles() || rt.class == classPeer || rt.action == identity.ClusterRestore
	asked := r.Header.Get(headerProgress)
	wantsReports := asked != "" && r.ProtoMajor == 2 && (!c.Forwarded || asked == progressForVoter)
	if !hasTransfer || !wantsReports {
		return
	}
	w.reporter = &progressReporter{ReadCloser: r.Body, writer: w.ResponseWriter, lastReport: time.Now()}
	if !c.Forwarded {
		r.Body = w.reporter
	}
}

func (p *progressReporter) Read(b []byte) (int, error) {
	n, err := p.ReadCloser.Read(b)
	if n > 0 {
		p.report()
	}
	return n, err
}

func (p *progressReporter) report() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.writer != nil && time.Since(p.lastReport) >= progressInterval {
		p.lastReport = time.Now()
		p.writer.WriteHeader(http.StatusProcessing)
	}
}

// reportSoon reports from another goroutine, so that a client that does not read cannot block a connection between
// voters. It does nothing if p is nil.
func (p *progressReporter) reportSoon() {
	if p != nil && p.isDue.CompareAndSwap(false, true) {
		time.AfterFunc(progressInterval, func() {
			p.report()
			p.isDue.Store(false)
		})
	}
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
// request has arrived, and does not cover the sending of the answer, so a slow link uses none of it. If the route moves
// files between voters, the timeout starts again whenever such a transfer advances.
func withHandlerTimeout(next connect.ServerFunc) connect.ServerFunc {
	return func(ctx context.Context, spec connect.Spec, stream connect.ServerStream) error {
		rt := callOf(ctx).route
		if rt.timeout == 0 {
			return next(ctx, spec, stream)
		}
		call := &timedCall{Context: ctx, ServerStream: stream, route: rt, cancel: func() {}}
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
	route  *route
	cancel context.CancelFunc
}

func (c *timedCall) Receive(request any) error {
	if err := c.ServerStream.Receive(request); err != nil {
		return err
	}
	if c.route.movesFiles() {
		c.Context, c.cancel = withIdleTimeout(c.Context, c.route.timeout, callOf(c).reporter)
	} else {
		c.Context, c.cancel = context.WithTimeout(c.Context, c.route.timeout)
	}
	return decodeBulk(c, request)
}

func (c *timedCall) Send(response any) error {
	c.cancel()
	return c.ServerStream.Send(response)
}

// withIdleTimeout returns a context that expires once none of its transfers has advanced for the given time. It passes
// their progress on to reporter. The function cancel also stops the reports, because they read the answer's headers.
func withIdleTimeout(parent context.Context, limit time.Duration, reporter *progressReporter) (_ context.Context, cancel func()) {
	running, end := context.WithCancelCause(parent)
	timer := time.AfterFunc(limit, func() { end(context.DeadlineExceeded) })
	ctx := pacing.WithProgress(idleContext{parent, running}, func(int) {
		if running.Err() == nil { // A copy for a slow voter may outlast the call.
			timer.Reset(limit)
			reporter.reportSoon()
		}
	})
	return ctx, func() {
		end(nil)
		timer.Stop()
		reporter.stop()
	}
}

// idleContext ends with running, and has the error of a deadline if that is the cause. Its values are the parent's,
// because derived contexts would otherwise find running, and take its error.
type idleContext struct {
	context.Context
	running context.Context
}

func (c idleContext) Done() <-chan struct{} { return c.running.Done() }

func (c idleContext) Err() error {
	err := c.running.Err()
	if err != nil && context.Cause(c.running) == context.DeadlineExceeded {
		return context.DeadlineExceeded
	}
	return err
}

// reportRelay is the transport of a forwarded call. It takes the leader's reports for progress, and passes them on.
type reportRelay struct {
	http.RoundTripper
	ctx context.Context // the call's, without the trace by which the proxy would write to the client itself
	to  *responseWriter
}

func (t reportRelay) RoundTrip(r *http.Request) (*http.Response, error) {
	return t.RoundTripper.RoundTrip(r.WithContext(httptrace.WithClientTrace(t.ctx, &httptrace.ClientTrace{
		Got1xxResponse: func(int, textproto.MIMEHeader) error {
			t.to.onProgress()
			t.to.reporter.reportSoon()
			return nil
		},
	})))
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

package api

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/textproto"
	"sync"
	"time"

	"rpp-node/cluster/internal/transfer/pacing"
)

// A fixed deadline would end a large transfer on a slow link, so a Client limits the time without progress instead. A
// watchdog enforces the StallLimit during one HTTP request, and records the progress in an attemptTraffic. The retry
// loop passes that record to a stallBudget, which enforces the limit across all attempts of the call.

// StallLimit limits the time for which one call of a Client may make no progress. A call makes progress while a node
// receives its request or sends its answer. A failed attempt is progress only if it transferred more than every
// earlier attempt, so the limit also ends the retries. Time that the caller spends between two calls, or between two
// messages of a stream, does not count.
type StallLimit struct {
	// After is the limit. Zero means no limit.
	After time.Duration
	// Name is the flag or setting that errors name, such as "--timeout". It is empty for a fixed limit.
	Name string
	// Busy, if it is longer than After, is how long a client with ClientConfig.WaitOnOverload waits for a cluster that answers
	// but is busy.
	Busy time.Duration
	// WaitOnOverload has the effect of ClientConfig.WaitOnOverload for the calls with this limit.
	WaitOnOverload bool
}

func (l StallLimit) String() string {
	if l.Name == "" {
		return fmt.Sprintf("the client's limit of %s", l.After)
	}
	return fmt.Sprintf("the limit of %s (%s)", l.After, l.Name)
}

// AtLeast returns l if l.After is at least d, and otherwise a fixed limit of d. A zero After (no limit) thus becomes d.
func (l StallLimit) AtLeast(d time.Duration) StallLimit {
	if l.After < d {
		return StallLimit{After: d}
	}
	return l
}

type stallLimitKey struct{}

// WithStallLimit returns a context that gives each of its calls and streams a limit, except Client.Watch. Unlike a
// deadline, the limit never ends the context itself.
func WithStallLimit(ctx context.Context, limit StallLimit) context.Context {
	return context.WithValue(ctx, stallLimitKey{}, limit)
}

func stallLimitOf(ctx context.Context) StallLimit {
	limit, _ := ctx.Value(stallLimitKey{}).(StallLimit)
	return limit
}

// stallError is the failure of a request that has exceeded its StallLimit.
type stallError struct {
	address string
	limit   StallLimit
}

func (e *stallError) Error() string {
	return fmt.Sprintf("the call to %s made no progress within %s", e.address, e.limit)
}

func (*stallError) Unwrap() error { return context.DeadlineExceeded }

// attemptTraffic records the progress of one attempt of a call. markConnected and add do nothing on a nil pointer.
type attemptTraffic struct {
	mu           sync.Mutex // guards the following
	connected    bool
	bytes        int64     // of the request and the answer; small bodies are not counted
	lastProgress time.Time // zero before the first progress
}

func (t *attemptTraffic) markConnected() {
	if t != nil {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.connected = true
	}
}

func (t *attemptTraffic) add(bytes int) {
	if t != nil {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.bytes += int64(bytes)
		t.lastProgress = time.Now()
	}
}

func (t *attemptTraffic) snapshot() (connected bool, bytes int64, lastProgress time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.connected, t.bytes, t.lastProgress
}

// transferTracker remembers when a large transfer last advanced at each node. Other calls to that node share its
// connection, so their bytes may be waiting behind the transfer.
type transferTracker struct {
	progressByAddress sync.Map // from address to time.Time
}

func (t *transferTracker) recordProgress(address string) {
	t.progressByAddress.Store(address, time.Now())
}

func (t *transferTracker) lastProgress(address string) time.Time {
	value, _ := t.progressByAddress.Load(address)
	moved, _ := value.(time.Time)
	return moved
}

// watchdog cancels one HTTP request when it has stalled. It runs while the caller waits for the response's headers or
// is inside a Read of the response's body, and is paused in between. Progress only moves the deadline. When the timer
// fires, cancelIfStalled compares the time with the deadline and restarts the timer if necessary.
type watchdog struct {
	stallErr  *stallError
	traffic   *attemptTraffic
	progress  pacing.Progress // of the request's context
	transfers *transferTracker
	cancel    context.CancelCauseFunc
	ctx       context.Context

	mu       sync.Mutex // guards the following
	timer    *time.Timer
	deadline time.Time
	paused   bool // the caller is not waiting for the node
}

// Do sends a plain HTTP request once. It ends the request after the limit of [WithStallLimit] without progress, or
// otherwise after ClientConfig.StallLimit.
func (c *Client) Do(r *http.Request) (*http.Response, error) {
	return c.doWithWatchdog(r, attempt{}, cmp.Or(stallLimitOf(r.Context()), c.stallLimit))
}

// doWithWatchdog sends a request, and ends it if it makes no progress within the limit.
func (c *Client) doWithWatchdog(r *http.Request, current attempt, limit StallLimit) (*http.Response, error) {
	w := &watchdog{stallErr: &stallError{r.URL.Host, limit}, traffic: current.traffic, transfers: &c.transfers}
	w.progress = pacing.ProgressOf(r.Context())
	w.ctx, w.cancel = context.WithCancelCause(r.Context())
	r = r.WithContext(httptrace.WithClientTrace(w.ctx, &httptrace.ClientTrace{
		GotConn: func(httptrace.GotConnInfo) { w.traffic.markConnected() },
		// The node reports that the request's body, or its own transfer for the call, has advanced (see headerProgress).
		Got1xxResponse: func(int, textproto.MIMEHeader) error {
			w.transfers.recordProgress(w.stallErr.address)
			w.recordProgress(0) // watchedUpload has already counted the bytes.
			return nil
		},
	}))
	hasBody := r.Body != nil && r.Body != http.NoBody
	fitsOneFrame := r.ContentLength > 0 && r.ContentLength <= frameBytes
	isUpload := hasBody && !fitsOneFrame
	if isUpload {
		w.watchUpload(r)
	}
	// The client sees neither the last megabytes of a body, which wait in buffers, nor the transfers between voters.
	if rt := routes[r.URL.Path]; isUpload || rt != nil && rt.movesFiles() {
		r.Header = r.Header.Clone()
		r.Header.Set(headerProgress, "1")
	}
	w.start(cmp.Or(current.timeout, limit.After))
	resp, err := c.http.Do(r)
	w.pause()
	if err != nil {
		err = w.translateError(err)
		w.cancel(nil)
		return nil, err
	}
	resp.Body = &watchedResponse{ReadCloser: resp.Body, watchdog: w}
	return resp, nil
}

// watchUpload makes the request's body report its progress.
func (w *watchdog) watchUpload(r *http.Request) {
	r.Body = &watchedUpload{ReadCloser: r.Body, watchdog: w}
	if open := r.GetBody; open != nil {
		r.GetBody = func() (io.ReadCloser, error) {
			body, err := open()
			if err != nil {
				return nil, err
			}
			return &watchedUpload{ReadCloser: body, watchdog: w}, nil
		}
	}
}

func (w *watchdog) start(timeout time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.deadline = time.Now().Add(timeout)
	w.timer = time.AfterFunc(timeout, w.cancelIfStalled)
}

func (w *watchdog) recordProgress(bytes int) {
	w.traffic.add(bytes)
	w.progress(bytes)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.deadline = time.Now().Add(w.stallErr.limit.After)
}

func (w *watchdog) pause() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.paused = true
	w.timer.Stop()
}

func (w *watchdog) resume() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.paused = false
	w.deadline = time.Now().Add(w.stallErr.limit.After)
	w.timer.Reset(w.stallErr.limit.After)
}

// cancelIfStalled runs when the timer fires. It cancels the request, unless the request or a large transfer with the same node
// has advanced within the limit.
func (w *watchdog) cancelIfStalled() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.paused {
		return
	}
	sharedDeadline := w.transfers.lastProgress(w.stallErr.address).Add(w.stallErr.limit.After)
	if left := max(time.Until(w.deadline), time.Until(sharedDeadline)); left > 0 {
		w.timer.Reset(left)
		return
	}
	w.cancel(w.stallErr)
}

// translateError returns the stallError instead of err if the watchdog has cancelled the request.
func (w *watchdog) translateError(err error) error {
	if err != nil && err != io.EOF && context.Cause(w.ctx) == error(w.stallErr) {
		return w.stallErr
	}
	return err
}

// watchedUpload is a request body that reports each read to the watchdog as progress.
type watchedUpload struct {
	io.ReadCloser
	watchdog *watchdog
	began    time.Time
	sent     int64
}

// Read returns small pieces unless the link has proved to be fast. Each piece becomes an HTTP/2 frame, and a node sees
// no byte of a frame before its end.
func (u *watchedUpload) Read(p []byte) (int, error) {
	if u.began.IsZero() {
		u.began = time.Now()
	}
	// The latest bytes may still be in buffers, so this is a lower bound. While it is negative, the link counts as slow.
	arrived := float64(u.sent - bufferedBytesMax)
	if arrived <= time.Since(u.began).Seconds()*fastLinkRate {
		p = p[:min(len(p), frameBytes)]
	}
	n, err := u.ReadCloser.Read(p)
	if n > 0 {
		u.sent += int64(n)
		u.watchdog.recordProgress(n)
	}
	return n, err
}

// watchedResponse is a response body that runs the watchdog during each read.
type watchedResponse struct {
	io.ReadCloser
	watchdog *watchdog
	received int64
}

func (a *watchedResponse) Read(p []byte) (int, error) {
	w := a.watchdog
	w.resume()
	n, err := a.ReadCloser.Read(p)
	w.pause()
	a.received += int64(n)
	// Only a large response counts as a transfer. A short response, such as an error, is no progress for the retries.
	if n > 0 && a.received >= pacing.PieceMin {
		w.traffic.add(n)
		w.progress(n)
		w.transfers.recordProgress(w.stallErr.address)
	}
	return n, w.translateError(err)
}

func (a *watchedResponse) Close() error {
	defer a.watchdog.cancel(nil)
	return a.ReadCloser.Close()
}

// stallBudget applies a StallLimit to all attempts of one call.
type stallBudget struct {
	limit           StallLimit
	began           time.Time
	idleSince       time.Time // the start of the call, or its latest progress
	attemptBytesMax int64     // the most bytes that a single attempt has transferred
	everConnected   bool      // some attempt had a connection to a node
}

func newStallBudget(limit StallLimit) stallBudget {
	now := time.Now()
	return stallBudget{limit: limit, began: now, idleSince: now}
}

// timeout is how long the next attempt may wait for its first progress: the rest of the limit, but at least
// attemptTimeoutMin, or the whole limit if that is shorter.
func (b *stallBudget) timeout() time.Duration {
	return max(b.limit.After-time.Since(b.idleSince), min(b.limit.After, attemptTimeoutMin))
}

// excuse takes a wait out of the time without progress.
func (b *stallBudget) excuse(wait time.Duration) { b.idleSince = b.idleSince.Add(wait) }

// recordAttempt takes the result of a failed attempt, and reports whether it was progress. An attempt counts only if it
// got further than all earlier attempts, because otherwise a request that is always refused would be sent for ever.
func (b *stallBudget) recordAttempt(t *attemptTraffic) bool {
	connected, bytes, lastProgress := t.snapshot()
	b.everConnected = b.everConnected || connected
	if bytes <= b.attemptBytesMax {
		return false
	}
	b.attemptBytesMax, b.idleSince = bytes, lastProgress
	return true
}

// chargeWait reports whether the limit would expire during the wait before a retry. busy says that the cluster has
// refused the call for lack of capacity. As long as StallLimit.Busy leaves time for the wait and another attempt, such a
// wait does not count, and chargeWait moves b.idleSince to its end.
func (b *stallBudget) chargeWait(wait time.Duration, busy bool) bool {
	if busy && time.Since(b.began)+wait+b.limit.After <= b.limit.Busy {
		b.idleSince = time.Now().Add(wait)
		return false
	}
	return b.limit.After > 0 && time.Since(b.idleSince)+wait > b.limit.After
}

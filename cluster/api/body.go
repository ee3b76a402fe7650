package api

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/fault"
)

// limitedBody bounds a request's body and counts what has arrived of it. Errors are in the form
// that connect passes on as they are. One goroutine reads at a time.
type limitedBody struct {
	io.ReadCloser
	remainingBytes int64 // bytes that may still come
	limitBytes     int64
	admit          func(bytes int64) error // nil: not kept in memory
	minRate        *minRateEnforcer        // nil: no minimum rate
}

func (b *limitedBody) Read(p []byte) (int, error) {
	if int64(len(p)) > b.remainingBytes+1 {
		p = p[:b.remainingBytes+1]
	}
	n, err := b.ReadCloser.Read(p)
	b.remainingBytes -= int64(n)
	if b.remainingBytes < 0 {
		return 0, toWire(tooBigError(b.limitBytes), "")
	}
	if n > 0 && b.admit != nil {
		if err := b.admit(int64(n)); err != nil {
			return 0, toWire(err, "")
		}
	}
	if b.minRate != nil {
		err = b.minRate.afterRead(n, err)
		if err != nil {
			b.minRate = nil
		}
	}
	return n, err
}

func tooBigError(max int64) error {
	return fault.New(fault.CodeTooBig, "the request is longer than %d bytes", max)
}

// bodyLimit is how long the body of a call may be: JSON needs a third more, for base64.
func (r *route) bodyLimit(contentType string) int64 {
	if isJSON(contentType) {
		return r.bodyBytesMax/3*4 + bodyOverheadBytes
	}
	return r.bodyBytesMax
}

// limitBody wraps the body of a call that is not a stream of requests. The ticket holds its bytes.
func limitBody(w *responseWriter, r *http.Request, rt *route, p *permit) error {
	limit := rt.bodyLimit(r.Header.Get("Content-Type"))
	if r.ContentLength > limit {
		return tooBigError(limit)
	}
	if r.ContentLength > 0 { // known: refuse before a byte is read
		if err := p.declareBytes(r.ContentLength); err != nil {
			return err
		}
	}
	b := &limitedBody{ReadCloser: r.Body, remainingBytes: limit, limitBytes: limit, admit: p.addReceivedBytes}
	if rt.class != classStream {
		b.minRate = &minRateEnforcer{control: w.control}
		b.minRate.extendDeadline()
	}
	r.Body = b
	return nil
}

// minRateEnforcer enforces the minimum upload rate: each uploadStepBytes of a body must arrive within
// readTimeout.
type minRateEnforcer struct {
	control             *http.ResponseController
	bytesSinceExtension int // bytes since the deadline was last extended
}

func (p *minRateEnforcer) extendDeadline() {
	p.bytesSinceExtension = 0
	p.control.SetReadDeadline(time.Now().Add(readTimeout))
}

// afterRead takes the result of a read, and returns its error with the reason if the body was late.
func (p *minRateEnforcer) afterRead(n int, err error) error {
	p.bytesSinceExtension += n
	switch {
	case err == io.EOF: // a deadline that outlives the body would end the call itself on HTTP/1.1
		p.control.SetReadDeadline(time.Time{})
	case errors.Is(err, os.ErrDeadlineExceeded):
		return connect.NewError(connect.CodeDeadlineExceeded, fmt.Errorf(
			"the request body arrived too slowly: the node's limit is %d KiB every %s", uploadStepBytes>>10, readTimeout))
	case p.bytesSinceExtension >= uploadStepBytes:
		p.extendDeadline()
	}
	return err
}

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

// body bounds a request's body and counts what has arrived of it. Errors are in the form
// that connect passes on as they are. One goroutine reads at a time.
type body struct {
	io.ReadCloser
	limit int64 // bytes that may still come
	total int64
	admit func(bytes int64) error // nil: not kept in memory
	pace  *pace                   // nil: no minimum rate
}

func (b *body) Read(p []byte) (int, error) {
	if int64(len(p)) > b.limit+1 {
		p = p[:b.limit+1]
	}
	n, err := b.ReadCloser.Read(p)
	b.limit -= int64(n)
	if b.limit < 0 {
		return 0, toWire(tooBig(b.total), "")
	}
	if n > 0 && b.admit != nil {
		if err := b.admit(int64(n)); err != nil {
			return 0, toWire(err, "")
		}
	}
	if b.pace != nil {
		if err = b.pace.read(n, err); err != nil {
			b.pace = nil
		}
	}
	return n, err
}

func tooBig(max int64) error {
	return fault.New(fault.CodeTooBig, "the request is longer than %d bytes", max)
}

// bodyLimit is how long the body of a call may be: JSON needs a third more, for base64.
func (r *route) bodyLimit(contentType string) int64 {
	if isJSON(contentType) {
		return r.bodyBytesMax/3*4 + slackBytes
	}
	return r.bodyBytesMax
}

// limitBody wraps the body of a call that is not a stream of requests. The ticket holds its bytes.
func limitBody(w *response, r *http.Request, rt *route, t *permit) error {
	limit := rt.bodyLimit(r.Header.Get("Content-Type"))
	if r.ContentLength > limit {
		return tooBig(limit)
	}
	if r.ContentLength > 0 { // known: refuse before a byte is read
		if err := t.announce(r.ContentLength); err != nil {
			return err
		}
	}
	b := &body{ReadCloser: r.Body, limit: limit, total: limit, admit: t.arrive}
	if rt.class != classStream {
		b.pace = &pace{control: w.control}
		b.pace.extend()
	}
	r.Body = b
	return nil
}

// pace enforces the minimum upload rate: each uploadStepBytes of a body must arrive within
// readTimeout.
type pace struct {
	control *http.ResponseController
	pending int // bytes since the deadline was last extended
}

func (p *pace) extend() {
	p.pending = 0
	p.control.SetReadDeadline(time.Now().Add(readTimeout))
}

// read takes the result of a read, and returns its error with the reason if the body was late.
func (p *pace) read(n int, err error) error {
	switch p.pending += n; {
	case err == io.EOF: // a deadline that outlives the body would end the call itself on HTTP/1.1
		p.control.SetReadDeadline(time.Time{})
	case errors.Is(err, os.ErrDeadlineExceeded):
		return connect.NewError(connect.CodeDeadlineExceeded, fmt.Errorf(
			"the request body arrived too slowly: the node's limit is %d KiB every %s", uploadStepBytes>>10, readTimeout))
	case p.pending >= uploadStepBytes:
		p.extend()
	}
	return err
}

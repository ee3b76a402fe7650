package api

import (
	"errors"
	"io"
	"net/http"
	"os"
	"time"

	"connectrpc.com/connect/v2"

	"rpp-node/cluster/fault"
)

// limitedBody wraps a request body to enforce its size limit, its memory budget and the minimum upload rate. Its own
// errors are *connect.Error, which the connect library sends to the caller unchanged. It is not safe for concurrent
// use.
type limitedBody struct {
	io.ReadCloser
	remainingBytes int64 // bytes that may still come
	limitBytes     int64
	admit          func(bytes int64) error // charges bytes that were read; nil if the body is only forwarded
	minRate        *minRateEnforcer        // nil if there is no minimum rate, and after the body has ended
}

func (b *limitedBody) Read(p []byte) (int, error) {
	// Reading one byte beyond the limit distinguishes a body that is too long from a body that ends at the limit.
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

// bodyLimit returns the largest permitted body in bytes. JSON gets a third more, because it encodes bytes in base64.
// It also gets bodyOverheadBytes as a margin.
func (r *route) bodyLimit(contentType string) int64 {
	if isJSON(contentType) {
		return r.bodyBytesMax/3*4 + bodyOverheadBytes
	}
	return r.bodyBytesMax
}

// limitBody replaces r.Body with a limitedBody that charges its bytes to p. It is not for client streams, in which only
// the individual messages are bounded.
func limitBody(w *responseWriter, r *http.Request, rt *route, p *permit) error {
	limit := rt.bodyLimit(r.Header.Get("Content-Type"))
	if r.ContentLength > limit {
		return tooBigError(limit)
	}
	weigh := func(bytes int64) int64 { return bytes }
	if rt.class == classLarge {
		weigh = p.admission.weigh(!isPlainProtobuf(r))
	}
	if r.ContentLength > 0 { // A body of known length can be refused before any byte is read.
		if err := p.declareBytes(weigh(r.ContentLength)); err != nil {
			return err
		}
	}
	b := &limitedBody{ReadCloser: r.Body, remainingBytes: limit, limitBytes: limit}
	b.admit = func(bytes int64) error {
		arrived := limit - b.remainingBytes
		return p.addReceivedBytes(weigh(arrived) - weigh(arrived-bytes))
	}
	if rt.class != classStream {
		b.minRate = &minRateEnforcer{control: w.control}
		b.minRate.extendDeadline()
	}
	r.Body = b
	return nil
}

// minRateEnforcer enforces the minimum upload rate: each uploadStepBytes of a body must arrive within readTimeout.
type minRateEnforcer struct {
	control             *http.ResponseController
	bytesSinceExtension int // bytes since the deadline was last extended
}

func (p *minRateEnforcer) extendDeadline() {
	p.bytesSinceExtension = 0
	p.control.SetReadDeadline(time.Now().Add(readTimeout))
}

// afterRead updates the read deadline after a read that returned n and err. It returns err, but replaces a timeout with
// an error that explains the minimum rate.
func (p *minRateEnforcer) afterRead(n int, err error) error {
	p.bytesSinceExtension += n
	switch {
	case err == io.EOF: // On HTTP/1.1, a deadline that outlived the body would cancel the call itself.
		p.control.SetReadDeadline(time.Time{})
	case errors.Is(err, os.ErrDeadlineExceeded):
		return connect.Errorf(connect.CodeDeadlineExceeded,
			"the request body arrived too slowly: the node's limit is %d KiB every %s", uploadStepBytes>>10, readTimeout)
	case p.bytesSinceExtension >= uploadStepBytes:
		p.extendDeadline()
	}
	return err
}

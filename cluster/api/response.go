package api

import (
	"cmp"
	"net/http"
	"time"

	"rpp-node/cluster/fault"
)

// responseWriter gives errors their HTTP status, which connect knows too few of, and each piece
// of an answer a deadline: a reader that stands still must not keep a call for ever.
type responseWriter struct {
	http.ResponseWriter
	control   *http.ResponseController
	isStream  bool
	wrote     bool
	errorCode string // how the call ended, if by an error of ours

	toNode     bool              // the caller is a node
	forwarded  bool              // another goroutine reads the request's body
	reporter   *progressReporter // nil unless the caller has asked for them
	onProgress func()            // if not nil, it is called after each piece
}

func newResponseWriter(w http.ResponseWriter, stream bool) *responseWriter {
	return &responseWriter{ResponseWriter: w, control: http.NewResponseController(w), isStream: stream}
}

// Header ends the reports on a forwarded body, because they read the headers concurrently.
func (w *responseWriter) Header() http.Header {
	if w.forwarded {
		w.reporter.stop()
	}
	return w.ResponseWriter.Header()
}

func (w *responseWriter) WriteHeader(status int) {
	defer w.beginWrite()()
	w.errorCode = cmp.Or(w.Header().Get(headerCode), w.errorCode)
	if s := httpStatusOf(fault.Code(w.errorCode)); s != 0 && status >= http.StatusBadRequest {
		status = s
	}
	w.wrote = true
	w.ResponseWriter.WriteHeader(status)
}

// Write sends small pieces, so that a reader on a slow link meets each deadline, and sees that the answer advances.
func (w *responseWriter) Write(p []byte) (written int, _ error) {
	size := frameBytes
	if w.toNode {
		size = nodeFrameBytes
	}
	for {
		n, err := w.writeFrame(p[written:min(len(p), written+size)])
		written += n
		if err != nil || written == len(p) {
			return written, err
		}
	}
}

func (w *responseWriter) writeFrame(p []byte) (int, error) {
	defer w.beginWrite()()
	if w.onProgress != nil {
		defer w.onProgress()
	}
	w.wrote = true
	return w.ResponseWriter.Write(p)
}

// Flush implements http.Flusher, which connect asks of a stream's writer.
func (w *responseWriter) Flush() {
	defer w.beginWrite()()
	w.wrote = true
	// An error here shows at the next write.
	w.control.Flush()
}

// beginWrite begins a write, and returns the function that ends it. That function lifts the deadline of a stream,
// because in HTTP/2 it would end an idle stream too. Other answers keep it for their last buffered bytes.
func (w *responseWriter) beginWrite() func() {
	w.reporter.stop()
	w.control.SetWriteDeadline(time.Now().Add(writeTimeout))
	if !w.isStream {
		return func() {}
	}
	return func() { w.control.SetWriteDeadline(time.Time{}) }
}

// Unwrap lets http.ResponseController find the writer below.
func (w *responseWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

package api

import (
	"cmp"
	"net/http"
	"time"

	"rpp-node/cluster/fault"
)

// responseWriter wraps the http.ResponseWriter of a call for two purposes. It gives an error the HTTP status of its
// fault code, because the connect library distinguishes too few statuses. It also sets a deadline for each write, so
// that a client that stops reading cannot keep a call open for ever.
//
// The reporter may send the client reports on the call's progress. They must stop before the response begins.
type responseWriter struct {
	http.ResponseWriter
	control   *http.ResponseController
	isStream  bool
	wrote     bool   // the response has begun
	errorCode string // the fault code in the response's headers or from writeError; empty if there is none

	largeFrames bool              // the caller is a node whose connection may have large frames
	forwarded   bool              // the call is forwarded, so another goroutine reads the request's body
	reporter    *progressReporter // nil unless the caller has requested reports
	onProgress  func()            // if not nil, it is called after each piece that Write sends
}

func newResponseWriter(w http.ResponseWriter, stream bool) *responseWriter {
	return &responseWriter{ResponseWriter: w, control: http.NewResponseController(w), isStream: stream}
}

// Header returns the response headers. For a forwarded call it first stops the progress reports, because they read the
// headers on another goroutine.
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

// Write sends p in small pieces, each with a new deadline. A client on a slow link can then meet every deadline, and
// sees that the response advances.
func (w *responseWriter) Write(p []byte) (written int, _ error) {
	size := frameBytes
	if w.largeFrames {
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

// Flush implements http.Flusher, which the connect library requires for streams.
func (w *responseWriter) Flush() {
	defer w.beginWrite()()
	w.wrote = true
	// An error is ignored here, because the next write reports it.
	w.control.Flush()
}

// beginWrite stops the progress reports and sets the write deadline. It returns a function to call after the write. For
// a stream, that function clears the deadline, because in HTTP/2 the deadline would also end an idle stream. Other
// responses keep the deadline for their last buffered bytes.
func (w *responseWriter) beginWrite() func() {
	w.reporter.stop()
	w.control.SetWriteDeadline(time.Now().Add(writeTimeout))
	if !w.isStream {
		return func() {}
	}
	return func() { w.control.SetWriteDeadline(time.Time{}) }
}

// Unwrap lets http.ResponseController find the underlying writer.
func (w *responseWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

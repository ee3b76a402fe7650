package api

import (
	"cmp"
	"net/http"
	"time"

	"rpp-node/cluster/fault"
)

// response gives errors their HTTP status, which connect knows too few of, and each piece
// of an answer a deadline: a reader that stands still must not keep a call for ever.
type response struct {
	http.ResponseWriter
	control *http.ResponseController
	stream  bool
	wrote   bool
	code    string // how the call ended, if by an error of ours

	toNode    bool             // the caller is a node
	forwarded bool             // another goroutine reads the request's body
	reports   *progressReports // nil unless the caller has asked for them
	advanced  func()           // if not nil, it is called after each piece
}

func newResponse(w http.ResponseWriter, stream bool) *response {
	return &response{ResponseWriter: w, control: http.NewResponseController(w), stream: stream}
}

// Header ends the reports on a forwarded body, because they read the headers concurrently.
func (w *response) Header() http.Header {
	if w.forwarded {
		w.reports.stop()
	}
	return w.ResponseWriter.Header()
}

func (w *response) WriteHeader(status int) {
	defer w.deadline()()
	w.code = cmp.Or(w.Header().Get(headerCode), w.code)
	if s := statusOf(fault.Code(w.code)); s != 0 && status >= http.StatusBadRequest {
		status = s
	}
	w.wrote = true
	w.ResponseWriter.WriteHeader(status)
}

// Write sends small pieces, so that a reader on a slow link meets each deadline, and sees that the answer advances.
func (w *response) Write(p []byte) (written int, _ error) {
	size := pieceBytes
	if w.toNode {
		size = nodePieceBytes
	}
	for {
		n, err := w.writePiece(p[written:min(len(p), written+size)])
		if written += n; err != nil || written == len(p) {
			return written, err
		}
	}
}

func (w *response) writePiece(p []byte) (int, error) {
	defer w.deadline()()
	if w.advanced != nil {
		defer w.advanced()
	}
	w.wrote = true
	return w.ResponseWriter.Write(p)
}

// Flush implements http.Flusher, which connect asks of a stream's writer.
func (w *response) Flush() {
	defer w.deadline()()
	w.wrote = true
	// An error here shows at the next write.
	w.control.Flush()
}

// deadline begins a write, and returns the function that ends it. That function lifts the deadline of a stream,
// because in HTTP/2 it would end an idle stream too. Other answers keep it for their last buffered bytes.
func (w *response) deadline() func() {
	w.reports.stop()
	w.control.SetWriteDeadline(time.Now().Add(writeTimeout))
	if !w.stream {
		return func() {}
	}
	return func() { w.control.SetWriteDeadline(time.Time{}) }
}

// Unwrap lets http.ResponseController find the writer below.
func (w *response) Unwrap() http.ResponseWriter { return w.ResponseWriter }

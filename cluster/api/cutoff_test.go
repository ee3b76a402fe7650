package api

import (
	"errors"
	"io"
	"testing"

	"connectrpc.com/connect/v2"
	"golang.org/x/net/http2"

	"rpp-node/cluster/fault"
)

// An answer that ends with its connection may be had elsewhere: it is nobody's fault inside.
func TestCutOffAnswers(t *testing.T) {
	for _, cause := range []error{errors.New("http2: server sent GOAWAY and closed the connection"), http2.StreamError{StreamID: 5}, io.ErrUnexpectedEOF} {
		err := connect.Errorf(connect.CodeInternal, "protocol error: incomplete envelope: %v", cause).WithCause(cause).WithRemote()
		if e := FromError(err); e.Code != fault.CodeUnreachable {
			t.Errorf("%v: %s", err, e.Code)
		}
	}
	for _, err := range []error{
		connect.NewError(connect.CodeInternal, "EOF").WithCause(io.EOF),
		connect.NewError(connect.CodeInternal, "protocol error: incomplete envelope: unexpected EOF").WithRemote(),
	} {
		if e := FromError(err); e.Code != fault.CodeInternal {
			t.Errorf("an error of the other side, %v: %s", err, e.Code)
		}
	}
}

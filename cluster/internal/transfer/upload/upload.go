package upload

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"slices"
	"sync"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"rpp-node/cluster/internal/transfer/mapped"
)

// Call makes a unary call whose field "witness" consists of the given pieces, in place of the message's own value.
// The pieces go from where they are into the connection, whereas protobuf would first copy them into a new buffer.
// They are not read after Call has returned, so they may be a mapping. The call must be that procedure of an api.Client.
func Call[Request proto.Message, Response any](
	ctx context.Context, procedure string, call func(context.Context, Request) (*Response, error),
	request Request, witness ...[]byte,
) (*Response, error) {
	return CallWith(ctx, procedure, call, request, Field{"witness", witness})
}

// Field is a bytes field of a request, whose value consists of pieces.
type Field struct {
	Name   protoreflect.Name
	Pieces [][]byte
}

// CallWith is Call for any bytes fields.
func CallWith[Request proto.Message, Response any](
	ctx context.Context, procedure string, call func(context.Context, Request) (*Response, error),
	request Request, fields ...Field,
) (*Response, error) {
	u := &upload{procedure: procedure}
	for _, f := range fields {
		u.add(request.ProtoReflect().Descriptor().Fields().ByName(f.Name).Number(), f.Pieces)
	}
	ctx, u.abandon = context.WithCancelCause(ctx)
	defer u.abandon(nil)
	defer u.end()
	response, err := call(context.WithValue(ctx, key{}, u), request)
	if cause := context.Cause(ctx); err != nil && errors.Is(cause, mapped.ErrLost) {
		return nil, cause
	}
	return response, err
}

type key struct{}

// upload has the encoded fields that follow the encoded message in the body of each try of a call.
type upload struct {
	procedure string
	pieces    [][]byte
	size      int64
	abandon   context.CancelCauseFunc // ends the call, which would otherwise be tried again

	mu    sync.Mutex // held while the pieces are read
	ended bool       // guarded by mu
}

// add appends a field with its tag and its length.
func (u *upload) add(number protowire.Number, pieces [][]byte) {
	size := 0
	for _, piece := range pieces {
		size += len(piece)
	}
	head := protowire.AppendVarint(protowire.AppendTag(nil, number, protowire.BytesType), uint64(size))
	u.pieces = append(append(u.pieces, head), pieces...)
	u.size += int64(len(head) + size)
}

// end stops all reading. The HTTP transport may still be sending a body after an early answer or a cancellation.
func (u *upload) end() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.ended = true
}

// Complete returns the request with the witness of its Call, if it has any. Other calls with the same context get no
// witness: they may go to a node that must not see it, such as a worker that is asked for the leader.
func Complete(r *http.Request) (*http.Request, error) {
	u, ok := r.Context().Value(key{}).(*upload)
	if !ok || r.URL.Path != u.procedure {
		return r, nil
	}
	r = r.WithContext(r.Context()) // connect keeps the original
	var message []byte
	if r.Body != nil {
		defer r.Body.Close()
		var err error
		if message, err = io.ReadAll(r.Body); err != nil {
			return nil, err
		}
	}
	r.ContentLength = int64(len(message)) + u.size
	open := func() io.ReadCloser {
		return io.NopCloser(&uploadBody{u, slices.Concat([][]byte{message}, u.pieces)})
	}
	r.Body, r.GetBody = open(), func() (io.ReadCloser, error) { return open(), nil }
	return r, nil
}

type uploadBody struct {
	upload *upload
	unread net.Buffers
}

func (b *uploadBody) Read(p []byte) (n int, err error) {
	b.upload.mu.Lock()
	defer b.upload.mu.Unlock()
	if b.upload.ended {
		return 0, http.ErrBodyReadAfterClose
	}
	if lost := mapped.Read(func() { n, err = b.unread.Read(p) }); lost != nil {
		b.upload.abandon(lost)
		return 0, lost
	}
	return n, err
}

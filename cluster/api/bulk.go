package api

import (
	"context"
	"io"
	"net/http"
	"sync"

	"connectrpc.com/connect/v2"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"rpp-node/cluster/internal/transfer/wipe"
)

// bulkBytesMin is the size from which a request can bypass the normal decoding (see readBulk), and from which a bytes
// field shares the memory of the body. The connect library reads a body into a buffer that doubles, and protobuf copies
// each field out of that buffer. Together they would allocate five times the size of a witness.
const bulkBytesMin = 1 << 20

// readBulk reads the body into c.bulkBody if it is uncompressed protobuf (not gRPC) of a known length, and is large or
// may contain a secret. The connect library then sees an empty body and decodes an empty message, which decodeBulk
// fills. If the read fails, connect gets the error when it reads the body.
//
// A secret takes this path so that its buffer can be wiped: c.recycle wipes the buffer and returns it to the pool.
func (c *call) readBulk(r *http.Request, buffers *bufferPool) {
	wanted := r.ContentLength >= bulkBytesMin || (r.ContentLength > 0 && c.route.hasSecret)
	if !wanted || !isPlainProtobuf(r) {
		return
	}
	b, err := readDeclared(r.Body, int(r.ContentLength), buffers)
	// After an error b is nil, so decodeBulk does nothing.
	c.bulkBody, c.recycle = b, sync.OnceFunc(func() { buffers.put(b) })
	r.Body = drainedBody{r.Body, err}
}

// isPlainProtobuf reports whether a body is uncompressed protobuf of a known length, without the envelope of gRPC.
func isPlainProtobuf(r *http.Request) bool {
	return r.ContentLength >= 0 && r.Header.Get("Content-Type") == "application/proto" && r.Header.Get("Content-Encoding") == ""
}

// readDeclared reads exactly size bytes into a buffer that grows in steps. It allocates the whole size only after a
// quarter has arrived, so a caller cannot occupy much memory merely by declaring a length.
func readDeclared(r io.Reader, size int, buffers *bufferPool) ([]byte, error) {
	var b []byte
	for _, next := range []int{size / 256, size / 64, size / 16, size / 4, size} {
		grown := buffers.get(next)
		arrived := copy(grown, b)
		buffers.put(b)
		if n, err := io.ReadFull(r, grown[arrived:]); err != nil {
			buffers.put(grown[:arrived+n])
			if err == io.EOF {
				err = io.ErrUnexpectedEOF
			}
			return nil, err
		}
		b = grown
	}
	return b, nil
}

// drainedBody replaces a body that readBulk has consumed. Read returns the error of readBulk's read, if there was an
// error. Otherwise it reads the underlying body, which is at its end.
type drainedBody struct {
	io.ReadCloser
	err error
}

func (e drainedBody) Read(p []byte) (int, error) {
	if e.err != nil {
		return 0, e.err
	}
	return e.ReadCloser.Read(p)
}

// decodeBulk fills a request from the body that readBulk has read, if there is one.
func decodeBulk(ctx context.Context, request any) error {
	if m, ok := request.(proto.Message); ok && callOf(ctx).bulkBody != nil {
		if err := unmarshalSharing(callOf(ctx).bulkBody, m); err != nil {
			wipeRefusedRequest(ctx, m)
			return connect.Errorf(connect.CodeInvalidArgument, "unmarshal message: %v", err)
		}
	}
	return nil
}

// wipeRefusedRequest wipes a secret request that is refused before a backend has seen it.
func wipeRefusedRequest(ctx context.Context, request any) {
	if rt := callOf(ctx).route; rt != nil && rt.hasSecret {
		wipe.Request(request)
		BodyRecycler(ctx)()
	}
}

// unmarshalSharing merges the encoded message b into m. A top-level, non-repeated bytes field of at least bulkBytesMin
// is not copied, but becomes a slice of b. The runs of other fields around such fields are decoded normally.
func unmarshalSharing(b []byte, m proto.Message) error {
	merge, fields := proto.UnmarshalOptions{Merge: true}, m.ProtoReflect().Descriptor().Fields()
	merged := 0 // b[:merged] has been merged into m
	for at := 0; at < len(b); {
		number, kind, size := protowire.ConsumeField(b[at:])
		if size < 0 {
			return protowire.ParseError(size)
		}
		start := at
		at += size
		if size < bulkBytesMin || kind != protowire.BytesType {
			continue
		}
		field := fields.ByNumber(number)
		if field == nil || field.Kind() != protoreflect.BytesKind || field.IsList() {
			continue
		}
		if err := merge.Unmarshal(b[merged:start], m); err != nil {
			return err
		}
		// ConsumeField has validated the field. The capacity is cut, so that an append cannot overwrite the rest of b.
		_, _, tag := protowire.ConsumeTag(b[start:])
		value, _ := protowire.ConsumeBytes(b[start+tag : at : at])
		m.ProtoReflect().Set(field, protoreflect.ValueOfBytes(value))
		merged = at
	}
	return merge.Unmarshal(b[merged:], m)
}

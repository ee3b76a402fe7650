package pieces

import (
	"context"
	"fmt"

	"connectrpc.com/connect"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// ReuseBuffers is an option for a client whose streams receive pieces. The data of a received piece stays valid until a
// second later piece has been received into the buffers. Pieces without data or with an extent do not use the buffers.
func ReuseBuffers() connect.ClientOption {
	return connect.WithClientOptions(connect.WithCodec(codec{}), connect.WithInterceptors(interceptor{}))
}

// interceptor gives each stream its own receiver.
type interceptor struct{}

func (interceptor) WrapUnary(next connect.UnaryFunc) connect.UnaryFunc { return next }

func (interceptor) WrapStreamingHandler(next connect.StreamingHandlerFunc) connect.StreamingHandlerFunc {
	return next
}

func (interceptor) WrapStreamingClient(next connect.StreamingClientFunc) connect.StreamingClientFunc {
	return func(ctx context.Context, spec connect.Spec) connect.StreamingClientConn {
		return &receiver{StreamingClientConn: next(ctx, spec)}
	}
}

// receiver receives the pieces of a stream into two buffers in turn. A new buffer for each piece would cost more in
// page faults and garbage collection than the piece's decryption.
type receiver struct {
	connect.StreamingClientConn
	piece          *internalv1.Piece // that is being received
	next, previous []byte
}

// Receive passes the receiver to the codec in place of the piece.
func (r *receiver) Receive(message any) error {
	r.piece = message.(*internalv1.Piece)
	return r.StreamingClientConn.Receive(r)
}

// unmarshal uses the buffers for a piece that has no other field than its data, as the pieces of a long transfer do.
func (r *receiver) unmarshal(encoded []byte) error {
	const dataField = 2
	if number, kind, tagBytes := protowire.ConsumeTag(encoded); number == dataField && kind == protowire.BytesType {
		if data, n := protowire.ConsumeBytes(encoded[tagBytes:]); len(data) > 0 && tagBytes+n == len(encoded) {
			r.piece.Data = append(r.next[:0], data...)
			r.next, r.previous = r.previous, r.piece.Data
			return nil
		}
	}
	return proto.Unmarshal(encoded, r.piece)
}

// codec is connect's protobuf codec, except that it also fills a receiver.
type codec struct{}

func (codec) Name() string { return "proto" }

func (c codec) Marshal(message any) ([]byte, error) { return c.MarshalAppend(nil, message) }

// MarshalAppend lets connect reuse its buffers.
func (codec) MarshalAppend(b []byte, message any) ([]byte, error) {
	m, ok := message.(proto.Message)
	if !ok {
		return nil, fmt.Errorf("%T is not a protobuf message", message)
	}
	return proto.MarshalOptions{}.MarshalAppend(b, m)
}

func (codec) Unmarshal(encoded []byte, message any) error {
	switch m := message.(type) {
	case *receiver:
		return m.unmarshal(encoded)
	case proto.Message:
		return proto.Unmarshal(encoded, m)
	}
	return fmt.Errorf("%T is not a protobuf message", message)
}

package pieces

import (
	"context"

	"connectrpc.com/connect/v2"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// ReuseBuffers is an interceptor for a client whose streams receive pieces. The client's codec must decode into an
// encoding.BinaryUnmarshaler. The data of a received piece stays valid until a second later piece has been received
// into the buffers. Pieces without data or with an extent do not use the buffers.
func ReuseBuffers(next connect.ClientFunc) connect.ClientFunc {
	return func(ctx context.Context, spec connect.Spec) (connect.ClientStream, error) {
		stream, err := next(ctx, spec)
		if err != nil {
			return nil, err
		}
		return &receiver{ClientStream: stream}, nil
	}
}

// receiver receives the pieces of a stream into two buffers in turn. A new buffer for each piece would cost more in
// page faults and garbage collection than the piece's decryption.
type receiver struct {
	connect.ClientStream
	piece          *internalv1.Piece // that is being received
	next, previous []byte
}

// Receive passes the receiver to the codec in place of the piece.
func (r *receiver) Receive(message any) error {
	r.piece = message.(*internalv1.Piece)
	return r.ClientStream.Receive(r)
}

// UnmarshalBinary uses the buffers for a piece that has no other field than its data, as the pieces of a long transfer do.
func (r *receiver) UnmarshalBinary(encoded []byte) error {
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

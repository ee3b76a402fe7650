package pieces

import (
	"fmt"

	"connectrpc.com/connect"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// Receiver receives the pieces of a stream whose client uses Codec into two buffers in turn. A new buffer for each piece
// would cost more in page faults and garbage collection than the piece's decryption. The zero value is ready for use.
type Receiver struct {
	piece          *internalv1.Piece // that is being received
	next, previous []byte
}

// Receive returns the next piece. Its data stays valid until a second later piece has been received into the buffers. Pieces
// without data or with an extent do not use the buffers.
func (r *Receiver) Receive(stream *connect.BidiStreamForClient[internalv1.Piece, internalv1.Piece]) (*internalv1.Piece, error) {
	conn, err := stream.Conn()
	if err != nil {
		return nil, err
	}
	r.piece = new(internalv1.Piece)
	if err := conn.Receive(r); err != nil {
		return nil, err
	}
	return r.piece, nil
}

// unmarshal uses the buffers for a piece that has no other field than its data, as the pieces of a long transfer do.
func (r *Receiver) unmarshal(encoded []byte) error {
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

// Codec is connect's protobuf codec, except that it also fills a Receiver.
type Codec struct{}

func (Codec) Name() string { return "proto" }

func (c Codec) Marshal(message any) ([]byte, error) { return c.MarshalAppend(nil, message) }

// MarshalAppend lets connect reuse its buffers.
func (Codec) MarshalAppend(b []byte, message any) ([]byte, error) {
	m, ok := message.(proto.Message)
	if !ok {
		return nil, fmt.Errorf("%T is not a protobuf message", message)
	}
	return proto.MarshalOptions{}.MarshalAppend(b, m)
}

func (Codec) Unmarshal(encoded []byte, message any) error {
	switch m := message.(type) {
	case *Receiver:
		return m.unmarshal(encoded)
	case proto.Message:
		return proto.Unmarshal(encoded, m)
	}
	return fmt.Errorf("%T is not a protobuf message", message)
}

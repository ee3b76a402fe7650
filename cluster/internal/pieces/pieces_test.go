package pieces

import (
	"bytes"
	"testing"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

func decodePiece(t *testing.T, r *receiver, encoded []byte) *internalv1.Piece {
	r.piece = new(internalv1.Piece)
	if err := r.UnmarshalBinary(encoded); err != nil {
		t.Fatal(err)
	}
	return r.piece
}

func TestReceivedPieceSurvivesTheNextPiece(t *testing.T) {
	data := func(b byte) []byte { return bytes.Repeat([]byte{b}, 300) }
	var r receiver
	var earlier, earlierSent *internalv1.Piece
	for i, sent := range []*internalv1.Piece{
		{Data: data(1)}, {Data: data(2)}, {}, {Data: data(3), Extent: &internalv1.Extent{Run: 1}}, {Data: data(4)},
		{Data: data(5)[:7]}, {Data: data(6), Last: true}, {Data: data(7)}, {Last: true},
	} {
		encoded, _ := proto.Marshal(sent)
		got := decodePiece(t, &r, encoded)
		clear(encoded)
		if !proto.Equal(got, sent) || !proto.Equal(earlier, earlierSent) {
			t.Fatalf("piece %d is wrong, or has changed the piece before it", i)
		}
		if len(sent.Data) > 0 && sent.Extent == nil {
			earlier, earlierSent = got, sent
		}
	}
}

func TestLongTransferAllocatesNoData(t *testing.T) {
	encoded, _ := proto.Marshal(&internalv1.Piece{Data: make([]byte, 256<<10)})
	var r receiver
	buffers := map[*byte]bool{}
	for range 10 {
		buffers[&decodePiece(t, &r, encoded).Data[0]] = true
	}
	if len(buffers) != 2 {
		t.Errorf("the pieces have used %d buffers, want 2", len(buffers))
	}
	for _, damaged := range [][]byte{encoded[:1], encoded[:3], encoded[:len(encoded)-1]} {
		if r.UnmarshalBinary(damaged) == nil {
			t.Errorf("the first %d bytes of a piece are accepted", len(damaged))
		}
	}
}

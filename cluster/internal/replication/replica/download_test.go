package replica

import (
	"bytes"
	"context"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/api/proto/rpp/internalv1/internalv1connect"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/store/artifact"
)

// slowHolder answers requests for chunks at 256 kbit/s.
type slowHolder struct {
	internalv1connect.PeerServiceClient
	answer func(*internalv1.ChunkRequest) ([]byte, uint32, error)
}

func (h slowHolder) Chunk(ctx context.Context, req *internalv1.ChunkRequest) (*internalv1.ChunkResponse, error) {
	data, remaining, err := h.answer(req)
	select {
	case <-time.After(time.Duration(len(data)) * time.Second / 32_000):
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	return &internalv1.ChunkResponse{Data: bytes.Clone(data), Remaining: remaining}, err
}

func TestSlowDownload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		chunk := make([]byte, artifact.ChunkBytes)
		for i := range chunk {
			chunk[i] = byte(i % 251)
		}
		get := func(answer func(*internalv1.ChunkRequest) ([]byte, uint32, error)) ([]byte, error) {
			worker := &Replica{Role: identity.Worker}
			resp, err := worker.newDownload(&api.Client{Peer: slowHolder{answer: answer}}).chunk(t.Context(), &internalv1.ChunkRequest{})
			return resp.GetData(), err
		}
		if got, err := get(func(r *internalv1.ChunkRequest) ([]byte, uint32, error) { return pieceOf(chunk, r) }); err != nil || !bytes.Equal(got, chunk) {
			t.Errorf("a chunk that takes longer than a call may: %d bytes, %v", len(got), err)
		}
		small := chunk[:100_000]
		if got, err := get(func(*internalv1.ChunkRequest) ([]byte, uint32, error) { return small, 0, nil }); err != nil || !bytes.Equal(got, small) {
			t.Errorf("from a release that sends whole chunks: %d bytes, %v", len(got), err)
		}
		for name, answer := range map[string]func(*internalv1.ChunkRequest) ([]byte, uint32, error){
			"trickles":   func(*internalv1.ChunkRequest) ([]byte, uint32, error) { return chunk[:1], 5, nil },
			"never ends": func(r *internalv1.ChunkRequest) ([]byte, uint32, error) { return chunk[:r.Length], 1, nil },
		} {
			if _, err := get(answer); !fault.Is(err, fault.CodeCorrupt) {
				t.Errorf("a holder that %s: %v", name, err)
			}
		}
		if _, _, err := pieceOf(small, &internalv1.ChunkRequest{Offset: 1 << 31, Length: 1}); !fault.Is(err, fault.CodeField) {
			t.Errorf("an offset beyond the chunk: %v", err)
		}
	})
}

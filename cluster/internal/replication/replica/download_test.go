package replica

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/api/proto/rpp/internalv1/internalv1connect"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wait"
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
			resp, err := newDownload(&api.Client{Peer: slowHolder{answer: answer}}).chunk(t.Context(), &internalv1.ChunkRequest{})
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

// tricklingVoter answers a request for a chunk over HTTP. It sends one piece each second, and then nothing.
type tricklingVoter struct{ pieceBytes, pieces int }

func (v tricklingVoter) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := proto.Marshal(&internalv1.ChunkResponse{Data: make([]byte, artifact.ChunkBytes)})
	body, w := io.Pipe()
	go func() {
		for i := 0; i < v.pieces && len(answer) > 0 && wait.Sleep(r.Context(), time.Second); i++ {
			n, _ := w.Write(answer[:min(v.pieceBytes, len(answer))])
			answer = answer[n:]
		}
		if len(answer) > 0 {
			<-r.Context().Done()
		}
		w.CloseWithError(r.Context().Err())
	}()
	return &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {"application/proto"}}, Body: body}, err
}

func TestChunkFromAVoterFailsOnlyWithoutProgress(t *testing.T) {
	for _, c := range []struct {
		pieces    int
		untrusted bool
		arrives   bool
		took      time.Duration
	}{{33, false, true, 33 * time.Second}, {10, false, false, 10*time.Second + chunkTimeout}, {33, true, false, chunkTimeout}} {
		synctest.Test(t, func(t *testing.T) {
			holder := &http.Client{Transport: tricklingVoter{32 << 10, c.pieces}}
			from := download{client: api.NewClient(api.ClientConfig{HTTP: holder, Addresses: []string{"a:1"}, Once: true}), window: newWindow(), untrusted: c.untrusted}
			began := time.Now()
			_, err := from.chunk(t.Context(), &internalv1.ChunkRequest{})
			if (err == nil) != c.arrives || time.Since(began) != c.took {
				t.Errorf("%+v: %v after %s", c, err, time.Since(began))
			}
		})
	}
}

// A holder that is a worker must average the smallest piece in each chunkTimeout, whatever the size of the piece.
func TestPieceOfAKeyOutlastsAFallInSpeed(t *testing.T) {
	for pieceBytes, arrives := range map[int]bool{1 << 10: true, 1 << 9: false} {
		synctest.Test(t, func(t *testing.T) {
			holder := &http.Client{Transport: tricklingVoter{pieceBytes, 1 << 20}}
			window := newWindow()
			for window.Size(time.Now()) < artifact.ChunkBytes {
				window.Delivered(window.Size(time.Now()), time.Now(), time.Now())
			}
			from := download{api.NewClient(api.ClientConfig{HTTP: holder, Addresses: []string{"a:1"}, Once: true}), window, true}
			if _, err := from.chunk(t.Context(), &internalv1.ChunkRequest{}); (err == nil) != arrives {
				t.Errorf("at %d bytes a second: %v", pieceBytes, err)
			}
		})
	}
}

// endlessHolder answers with many chunks of bytes, and counts those that are read.
type endlessHolder struct{ sentBytes int }

func (h *endlessHolder) Read(p []byte) (int, error) {
	if h.sentBytes += len(p); h.sentBytes > 16*artifact.ChunkBytes {
		return 0, io.ErrUnexpectedEOF
	}
	return len(p), nil
}

func (h *endlessHolder) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {"application/proto"}}, Body: io.NopCloser(h)}, nil
}

func TestHolderCannotSendMoreThanAChunk(t *testing.T) {
	holder := new(endlessHolder)
	from := newDownload(api.NewClient(api.ClientConfig{HTTP: &http.Client{Transport: holder}, Addresses: []string{"a:1"}, Once: true}))
	if _, err := from.chunk(t.Context(), &internalv1.ChunkRequest{}); err == nil || holder.sentBytes > 2*artifact.ChunkBytes {
		t.Errorf("%v after %d bytes", err, holder.sentBytes)
	}
}

package replica

import (
	"context"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/transfer/pacing"
	"rpp-node/store/artifact"
)

// pieceTime is how long one piece of a download should take.
const pieceTime = time.Second

// download reads the chunks of one artifact. It requests each chunk in pieces that suit the speed of the link. A whole
// chunk could delay the lease renewals of a worker's session, and its large HTTP/2 frames show no progress until they end.
type download struct {
	client *api.Client
	window *pacing.Window
	// untrusted is true if the holder may be a worker, which could send a piece byte by byte. Each piece must then
	// also average pacing.PieceMin in each chunkTimeout.
	untrusted bool
}

func newDownload(client *api.Client) download {
	return download{client: client, window: newWindow()}
}

func newWindow() *pacing.Window { return &pacing.Window{Target: pieceTime} }

// chunk returns the whole chunk that req names. It changes the offset and the length of req.
func (d download) chunk(ctx context.Context, req *internalv1.ChunkRequest) (*internalv1.ChunkResponse, error) {
	var data []byte
	for {
		req.Offset = uint32(len(data))
		resp, err := d.piece(ctx, req)
		if err != nil {
			return nil, err
		}
		if len(data) == 0 && resp.Remaining == 0 {
			return resp, nil
		}
		size := int64(len(data)) + int64(len(resp.Data)) + int64(resp.Remaining)
		if size > artifact.ChunkBytes || resp.Remaining > 0 && len(resp.Data) != int(req.Length) {
			return nil, fault.New(fault.CodeCorrupt, "a piece of chunk %d has the wrong size: %w", req.Index, artifact.ErrDigest)
		}
		if data == nil {
			data = make([]byte, 0, size)
		}
		data = append(data, resp.Data...)
		if clear(resp.Data); resp.Remaining == 0 {
			resp.Data = data
			return resp, nil
		}
	}
}

func (d download) piece(ctx context.Context, req *internalv1.ChunkRequest) (*internalv1.ChunkResponse, error) {
	ctx = api.WithStallLimit(ctx, api.StallLimit{After: chunkTimeout})
	sent := time.Now()
	req.Length = uint32(d.window.Size(sent))
	limit := chunkTimeout * time.Duration(req.Length/pacing.PieceMin)
	if d.untrusted {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, limit)
		defer cancel()
	}
	resp, err := d.client.Peer.Chunk(ctx, req)
	if err != nil && d.untrusted && time.Since(sent) >= limit {
		return nil, fault.New(fault.CodeUnreachable, "the limit of %s for one piece of a download has expired: %w", limit, err)
	}
	if err != nil {
		return nil, api.FromError(err)
	}
	d.window.Delivered(len(resp.Data), sent, time.Now())
	return resp, nil
}

// pieceOf returns the part of a chunk that req asks for, and the number of bytes after it.
func pieceOf(chunk []byte, req *internalv1.ChunkRequest) (data []byte, remaining uint32, err error) {
	if req.Length == 0 {
		return chunk, 0, nil
	}
	if int64(req.Offset) > int64(len(chunk)) {
		return nil, 0, fault.New(fault.CodeField, "offset: %d is beyond the end of the chunk, which has %d bytes", req.Offset, len(chunk))
	}
	rest := chunk[req.Offset:]
	data = rest[:min(int64(len(rest)), int64(req.Length))]
	return data, uint32(len(rest) - len(data)), nil
}

// whole reads all chunks of an artifact into memory. The caller must check the digest.
func (d download) whole(ctx context.Context, req *internalv1.ChunkRequest) ([]byte, error) {
	var b []byte
	for count := uint32(1); req.Index < count; req.Index++ {
		resp, err := d.chunk(ctx, req)
		if err != nil {
			return nil, err
		}
		if resp.Size > witnessBytes {
			return nil, fault.New(fault.CodeTooBig, "the witness has %d bytes, but the limit is %d", resp.Size, witnessBytes)
		}
		count = resp.Count
		if b == nil {
			b = make([]byte, 0, resp.Size)
		}
		b = append(b, resp.Data...)
		if uint64(len(b)) > resp.Size {
			return nil, fault.New(fault.CodeCorrupt, "the witness is longer than its declared size")
		}
	}
	return b, nil
}

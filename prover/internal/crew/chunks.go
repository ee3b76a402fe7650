package crew

import (
	"github.com/zeebo/blake3"

	"rpp-node/prover/matrix"
	"rpp-node/prover/shard"
	"rpp-node/prover/system"
)

// The chunks of the quotient are the one large part of a step. Each helper gets them once, in a frame for each
// chunk, and later steps refer to them.

// chunkFrames encodes the chunks.
func chunkFrames(j *shard.Job, chunks []matrix.Matrix) (frames []frame) {
	for _, chunk := range chunks {
		frames = append(frames, frameOf(func(c *coder) { c.elems(j.Sys.Ext, chunk.Values) }))
	}
	return frames
}

// receiveChunks returns the chunks and their name.
func receiveChunks(l *Link, j *shard.Job) (chunks []matrix.Matrix, name Digest, err error) {
	var digests []Digest
	for _, m := range j.Round(system.Quotient).Mats {
		chunk := matrix.New(1<<j.LogHeights[m.Table], j.Sys.Ext.D)
		visit := func(c *coder) { c.elems(j.Sys.Ext, chunk.Values) }
		f, err := l.receiveFrame(sizeOf(visit), visit)
		if err != nil {
			return nil, name, err
		}
		chunks, digests = append(chunks, chunk), append(digests, f.digest())
	}
	return chunks, chunksName(digests), nil
}

// chunksName names the chunks by the digests of their frames.
func chunksName(frames []Digest) Digest {
	var all []byte
	for i := range frames {
		all = append(all, frames[i][:]...)
	}
	return blake3.Sum256(all)
}

func digestsOf(frames []frame) (digests []Digest) {
	for _, f := range frames {
		digests = append(digests, f.digest())
	}
	return digests
}

package split

import (
	"fmt"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/shard"
	"rpp-node/prover/system"
)

// The chunks of the quotient are the one large part of a step. Each helper gets them once, in a frame for each
// chunk, and later steps refer to them by name. If the group has a relay, the coordinator writes the frames only there, so
// that its link carries them once however many helpers there are.

// chunkDelivery says how the chunks come with a request.
type chunkDelivery int

const (
	chunksAlreadySent chunkDelivery = iota // or not needed
	chunksInline                           // their frames follow the request
	chunksViaRelay                         // their frames come through the relay
)

// relayChunks starts to write the chunks to the relay, at most once. Afterwards it closes the relay, and then c.relaying.
func (c *Coordinator) relayChunks() {
	if c.relayDone != nil {
		return
	}
	written := make(chan struct{})
	c.relayDone = written
	go func() {
		defer close(written)
		err := c.relay.send(c.chunkFrames...)
		if err == nil { // after a failure, the helpers lose their relay and are dropped
			_ = c.relay.Stream.Close()
		}
	}()
}

// encodeChunks encodes the chunks without copying them, and returns their name. Each frame is in three parts: the header,
// the chunk's own memory, and the digest.
func encodeChunks(each tree.For, chunks []matrix.Matrix) (parts []frame, digest Digest) {
	digests := hashChunks(each, chunks)
	for i, chunk := range chunks {
		payload := field.Bytes(chunk.Values)
		parts = append(parts, appendHeader(nil, len(payload)), payload, digests[i][:])
	}
	return parts, digestOfChunks(digests)
}

func hashChunks(each tree.For, chunks []matrix.Matrix) []Digest {
	digests := make([]Digest, len(chunks))
	each(len(chunks), func(from, to int) {
		for i := from; i < to; i++ {
			digests[i] = blake3.Sum256(field.Bytes(chunks[i].Values))
		}
	})
	return digests
}

// receiveChunks returns the chunks if they have the given name.
func receiveChunks(l *Link, j *shard.Job, each tree.For, want Digest) ([]matrix.Matrix, error) {
	if l == nil {
		return nil, fmt.Errorf("%w: the chunks are to come through a relay, but there is none", ErrFrame)
	}
	mats := j.Round(system.Quotient).Mats
	chunks, frameDigests := make([]matrix.Matrix, len(mats)), make([]Digest, len(mats))
	each(len(mats), func(from, to int) {
		for i := from; i < to; i++ {
			chunks[i] = matrix.New(1<<j.LogHeights[mats[i].Table], j.Sys.Ext.D)
			clear(chunks[i].Values) // The workers share the page faults.
		}
	})
	for i, chunk := range chunks {
		if err := l.receiveUnchecked(field.Bytes(chunk.Values), &frameDigests[i]); err != nil {
			return nil, err
		}
	}
	if !slices.Equal(hashChunks(each, chunks), frameDigests) {
		return nil, l.fail(errChecksum)
	}
	if digestOfChunks(frameDigests) != want {
		return nil, fmt.Errorf("%w: the chunks differ from those that the request names", ErrFrame)
	}
	_, err := parallel.FirstError(each, len(chunks), func(_, i int) error {
		if !j.Sys.Ext.Base.Reduced(chunks[i].Values) {
			return fmt.Errorf("%w: a word is out of range", ErrFrame)
		}
		return nil
	})
	return chunks, l.fail(err)
}

// digestOfChunks names the chunks by the digests of their frames.
func digestOfChunks(frames []Digest) Digest {
	var all []byte
	for i := range frames {
		all = append(all, frames[i][:]...)
	}
	return blake3.Sum256(all)
}

package split

import (
	"fmt"

	"github.com/zeebo/blake3"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
)

// In a split proof, a coordinator asks its helpers to compute parts of each step. A frame is one checksummed message on
// the link between them.
//
// The chunks of the quotient polynomial are the only large input of a step. Each helper gets them once, in one frame
// for each chunk, and later steps refer to them by their digest. A group may have a relay, which is a further stream
// whose data reaches every helper. The coordinator can then write the frames only to the relay, so that it sends them
// once however many helpers there are.

// chunkDelivery says how the chunks come with a request.
type chunkDelivery int

const (
	chunksAlreadySent chunkDelivery = iota // the helper has them, or the step does not need them
	chunksInline                           // their frames follow the request
	chunksViaRelay                         // their frames come through the relay
)

// relayChunks starts to write the chunks to the relay in the background, unless an earlier call has done so. When the
// write ends, the relay is closed, and then c.relayDone.
func (c *Coordinator) relayChunks() {
	if c.relayDone != nil {
		return
	}
	written := make(chan struct{})
	c.relayDone = written
	go func() {
		defer close(written)
		err := c.relay.send(c.chunkFrames...)
		// After a failure, send has closed the stream. The helpers then fail to read the chunks, and are dropped.
		if err == nil {
			_ = c.relay.Stream.Close()
		}
	}()
}

// encodeChunks encodes the chunks without copying them, and returns the digest that identifies them. Each frame is
// returned as three consecutive parts: the header, the chunk's own memory, and the frame's digest. The argument
// each runs a loop in parallel.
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

// receiveChunks reads the chunks from l, which is nil if the request names a relay that this helper lacks. It checks
// each frame's digest, that all elements are reduced, and that the chunks as a whole have the digest want.
//
// The chunks that have arrived are checked and passed to use while the next ones arrive. use gets all matrices, and the
// indices of those that have become complete. After an error, the caller must discard what use has computed.
func receiveChunks(l *Link, j *shard.Job, each tree.For, want Digest, use func(chunks []matrix.Matrix, arrived []int)) ([]matrix.Matrix, error) {
	if l == nil {
		return nil, fmt.Errorf("%w: the chunks are to come through a relay, but there is none", ErrFrame)
	}
	mats := j.Round(system.Quotient).Mats
	chunks, frameDigests := make([]matrix.Matrix, len(mats)), make([]Digest, len(mats))
	each(len(mats), func(from, to int) {
		for i := from; i < to; i++ {
			chunks[i] = matrix.New(1<<j.LogHeights[mats[i].Table], j.Sys.Ext.D)
			clear(chunks[i].Values) // Touch the pages here, so that the page faults happen in parallel.
		}
	})
	// The reading goroutine owns l until it closes the channel.
	arrivals := make(chan int, len(chunks))
	go func() {
		defer close(arrivals)
		for i, chunk := range chunks {
			if l.receiveUnchecked(field.Bytes(chunk.Values), &frameDigests[i]) != nil {
				return
			}
			arrivals <- i
		}
	}()
	var checkErr error
	for first := range arrivals {
		// A chunk occupies only one thread, so take all that are there.
		arrived := []int{first}
		for range len(arrivals) {
			arrived = append(arrived, <-arrivals)
		}
		if checkErr != nil {
			continue
		}
		_, checkErr = parallel.FirstError(each, len(arrived), func(_, k int) error {
			return checkChunk(j, chunks[arrived[k]], frameDigests[arrived[k]])
		})
		if checkErr == nil {
			use(chunks, arrived)
		}
	}
	if err := l.fail(checkErr); err != nil {
		return nil, err
	}
	if digestOfChunks(frameDigests) != want {
		return nil, fmt.Errorf("%w: the chunks differ from those that the request names", ErrFrame)
	}
	return chunks, nil
}

func checkChunk(j *shard.Job, chunk matrix.Matrix, frameDigest Digest) error {
	if blake3.Sum256(field.Bytes(chunk.Values)) != frameDigest {
		return errChecksum
	}
	if !j.Sys.Ext.Base.Reduced(chunk.Values) {
		return fmt.Errorf("%w: a word is out of range", ErrFrame)
	}
	return nil
}

// digestOfChunks returns the digest that identifies the chunks, which is the hash of their frames' digests.
func digestOfChunks(frames []Digest) Digest {
	var all []byte
	for i := range frames {
		all = append(all, frames[i][:]...)
	}
	return blake3.Sum256(all)
}

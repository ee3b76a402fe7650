package pipe

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/usercircuit/custom"
)

// maxPieceBytes bounds the data in one frame of a commitment.
const maxPieceBytes = 1 << 20

// errNoKey ends a set-up that adds no key to the cache. The client has received its commitment.
var errNoKey = errors.New("the set-up leaves no key")

// commit sends the client the LDEs and the Merkle tree of a definition's preprocessed columns. The resulting key
// stays in the cache, under the ID that a request for a proof will have once its body contains the commitment.
//
// No finished key has the ID of a body without a commitment, so every such call builds its key.
func (c *call) commit(q *request) error {
	c.dev = device.NewCPU(cmp.Or(q.threads, runtime.GOMAXPROCS(0)))
	plan := func(s custom.Circuit) (demand, error) {
		if !s.LacksCommitment() || s.Scheme().Hides() {
			return demand{}, fmt.Errorf("%w: a set-up needs a definition that has preprocessed columns, lacks their commitment and does not hide", errProtocol)
		}
		m := s.KeyMemory(c.usualKey(s), c.dev.Workers())
		d := keyDemand(q.body, m)
		d.building += 4 * m.Tree // a key keeps at least a quarter of its tree
		d.modes = []int64{0}
		return d, c.fits(baseBytes + d.key + d.building)
	}
	out := pieceWriter{socket: c.socket}
	_, err := c.acquire(q, plan, func(s custom.Circuit) (cachedKey, error) {
		key, commitment, err := s.ExportKey(c.usualKey(s), c.dev, out.Write)
		if err != nil {
			return nil, err
		}
		if !c.budget.rename(c.claim, keyID{digest: digestWith(q.body, commitment), values: q.valuesChecksum}) {
			key.Release()
			return nil, errNoKey
		}
		return key, nil
	})
	if errors.Is(err, errNoKey) {
		err = nil
	}
	return cmp.Or(err, out.failed)
}

// commitLightly sends the tree and what the client needs to check it, also for a hiding circuit. It holds one coset at a time, and keeps no key.
func (c *call) commitLightly(q *request) error {
	c.dev = device.NewCPU(cmp.Or(q.threads, runtime.GOMAXPROCS(0)))
	plan := func(s custom.Circuit) (demand, error) {
		if !s.LacksCommitment() {
			return demand{}, fmt.Errorf("%w: a set-up needs a definition that has preprocessed columns and lacks their commitment", errProtocol)
		}
		if err := s.Weaknesses(nil, q.refusedLeaks()).Refusal(); err != nil {
			return demand{}, err
		}
		d := keyDemand(q.body, s.ExportMemory(c.dev.Workers()))
		d.modes = []int64{0}
		return d, c.fits(baseBytes + d.key + d.building)
	}
	out := &clientAuditor{pieceWriter: pieceWriter{socket: c.socket}, call: c}
	_, err := c.acquire(q, plan, func(s custom.Circuit) (cachedKey, error) {
		return nil, cmp.Or(s.ExportCommitment(c.dev, out), errNoKey)
	})
	returnMemory()
	if errors.Is(err, errNoKey) {
		err = nil
	}
	return cmp.Or(err, out.failed)
}

// pieceWriter sends the parts of a commitment, until its first error.
type pieceWriter struct {
	socket io.Writer
	failed error
}

// Write sends data of a part.
func (w *pieceWriter) Write(part int, offset int64, data []byte) {
	for piece := range slices.Chunk(data, maxPieceBytes) {
		if w.failed == nil {
			place := binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint32(nil, uint32(part)), uint64(offset))
			w.failed = writeFrame(w.socket, framePiece, place, piece)
		}
		offset += int64(len(piece))
	}
}

// digestWith returns the digest that a body has after a commitment has replaced its last field, which is empty.
func digestWith(body, commitment []byte) [32]byte {
	const lengthBytes = 4
	length := binary.LittleEndian.AppendUint32(nil, uint32(len(commitment)))
	return blake3.Sum256(slices.Concat(body[:len(body)-lengthBytes], length, commitment))
}

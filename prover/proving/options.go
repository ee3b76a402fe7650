package proving

import (
	"io"

	"rpp-node/prover/proving/options"
	"rpp-node/prover/split"
)

// Options say how a proof is made; none changes it. The zero value proves on all CPU cores. See options.Options for the fields.
type Options = options.Options

// Helper is another participant of this process's proofs, of one at a time. It learns the witness.
type Helper = options.Helper

// NewHelper returns the helper at the other end of a stream, where Help runs. The stream is closed
// if the helper fails; closing it is how to give up on one that stands still.
func NewHelper(stream io.ReadWriteCloser) *Helper { return options.NewHelper(stream) }

// Seat is a participant's state for one proof: traces, rows, subtrees and a journal. The zero value is empty.
type Seat = options.Seat

// Entry is a line of a journal: a result of a step, by digests. Clock lets a coordinator detect late participants.
type (
	Entry = split.Entry
	Clock = split.Clock
)

// MaxEntries bounds a journal.
const MaxEntries = split.MaxEntries

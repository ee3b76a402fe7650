package options

import (
	"io"

	"rpp-node/prover/driver"
	"rpp-node/prover/split"
)

// Helper is another participant of this process's proofs, of one at a time. It learns the witness.
type Helper struct{ link split.Link }

// NewHelper returns the helper at the other end of a stream, where proving.Help runs. The stream is closed
// if the helper fails; closing it is how to give up on one that stands still.
func NewHelper(stream io.ReadWriteCloser) *Helper { return &Helper{split.Link{Stream: stream}} }

// Err says why proofs go on without the helper; nil while they don't. Ask between proofs.
func (h *Helper) Err() error { return h.link.Err }

// Bytes have gone to the helper and come from it so far. Ask between proofs.
func (h *Helper) Bytes() (sent, received int64) { return h.link.Sent, h.link.Received }

// Group returns the group that the options ask for, or nil. The caller calls release after the proof.
func Group(o *Options, fingerprint [32]byte, chainID uint64) (g *driver.Group, release func()) {
	state, release := o.Seat, func() {}
	if state == nil {
		if len(o.Helpers) == 0 {
			return nil, release
		}
		state = new(Seat)
		release = state.Release
	}
	g = HelperGroup(state, o, fingerprint, chainID)
	for _, h := range o.Helpers {
		g.Helpers = append(g.Helpers, &h.link)
	}
	return g, release
}

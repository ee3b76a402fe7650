package proving

import (
	"errors"
	"fmt"
	"io"
	"math/bits"

	"rpp-node/prover/circuit"
	"rpp-node/prover/device"
	"rpp-node/prover/internal/crew"
	"rpp-node/prover/matrix"
	"rpp-node/prover/shard"
)

// Helper is another participant of this process's proofs, of one at a time. It learns the witness.
type Helper struct{ link crew.Link }

// NewHelper returns the helper at the other end of a stream, where Help runs. The stream is closed
// if the helper fails; closing it is how to give up on one that stands still.
func NewHelper(stream io.ReadWriteCloser) *Helper { return &Helper{crew.Link{Stream: stream}} }

// Err says why proofs go on without the helper; nil while they don't. Ask between proofs.
func (h *Helper) Err() error { return h.link.Err }

// Bytes have gone to the helper and come from it so far. Ask between proofs.
func (h *Helper) Bytes() (sent, received int64) { return h.link.Sent, h.link.Received }

// invite asks the helpers into a proof, and cuts it for them: into cosets of the trace domain,
// which need nothing of each other, unless there are more participants than these.
func (p *Prepared) invite(k *Keys, chainID uint64, o *Options) (*crew.Crew, error) {
	if o.MemoryLimit != 0 || o.Frugal {
		return nil, errors.New("proving: Helpers go with neither MemoryLimit nor Frugal")
	}
	if o.Plan.LogShards == 0 {
		o.Plan.LogShards = max(k.PK.Sys.FRI.LogBlowup, bits.Len(uint(len(o.Helpers))))
	}
	if err := o.Plan.Validate(); err != nil {
		return nil, err
	}
	if 1<<o.Plan.LogShards <= len(o.Helpers) {
		return nil, fmt.Errorf("%w: shards: 2^%d, want one at least for each of %d participants", shard.ErrPlan, o.Plan.LogShards, 1+len(o.Helpers))
	}
	var links []*crew.Link
	for _, h := range o.Helpers {
		links = append(links, &h.link)
	}
	return crew.Invite(links, &crew.Invitation{Fingerprint: k.VK.Fingerprint(), ChainID: chainID, Plan: o.Plan, Witness: p.Witness.Binary()}), nil
}

// Help takes part in the proofs under these keys that the other end of a stream conducts, until it
// has gone, and closes the stream.
func Help(stream io.ReadWriteCloser, k *Keys, chainID uint64, dev *device.CPU) error {
	defer stream.Close()
	link := &crew.Link{Stream: stream}
	for {
		in, err := crew.Accept(link, circuit.MaxWitnessBytes)
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		if in.Fingerprint != k.VK.Fingerprint() || in.ChainID != chainID {
			return fmt.Errorf("%w: asked for %x on chain %d", ErrKey, in.Fingerprint, in.ChainID)
		}
		job, traces, err := jobOf(k, in)
		if err == nil {
			p := shard.NewParticipant(job, traces, dev, shard.Part{})
			err = crew.Serve(link, job, p)
			p.Release()
		} else if crew.Decline(link) == nil {
			err = nil // the conductor says what is wrong
		}
		if putAll(traces); err != nil {
			return err
		}
	}
}

// jobOf expands the witness of an invitation. Traces are the caller's, after an error too.
func jobOf(k *Keys, in *crew.Invitation) (*shard.Job, []matrix.Matrix, error) {
	p, err := Prepare(k.VK.Family, in.Witness)
	if err == nil {
		p, err = p.For(k.VK)
	}
	if err != nil {
		return nil, nil, err
	}
	traces, publics, err := p.Witness.Traces()
	if err != nil {
		return nil, nil, err
	}
	s := k.PK.Sys
	if err := s.Circuit.CheckShape(traces, publics); err != nil {
		return nil, traces, err
	}
	heights := heightsOf(traces)
	if err := s.CheckHeights(heights); err != nil {
		return nil, traces, err
	}
	return shard.NewJob(s, k.PK.Prep, k.PK.Programs, heights, publics, in.Plan), traces, nil
}

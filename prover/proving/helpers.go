package proving

import (
	"errors"
	"fmt"
	"io"
	"math/bits"

	"rpp-node/prover/circuit"
	"rpp-node/prover/codec"
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/crew"
	"rpp-node/prover/shard"
	"rpp-node/prover/stark"
	"rpp-node/prover/verifier"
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

// cut completes the plan for helpers: cosets of the trace domain, which need nothing of each
// other, unless there are more participants than these.
func (o *Options) cut(pk *stark.Key) error {
	if o.Frugal {
		return errors.New("proving: Frugal cannot be combined with Helpers or a Seat")
	}
	if o.Plan.LogShards == 0 {
		o.Plan.LogShards = max(pk.Sys.FRI.LogBlowup, bits.Len(uint(len(o.Helpers))))
	}
	if err := o.Plan.Validate(); err != nil {
		return err
	}
	if 1<<o.Plan.LogShards <= len(o.Helpers) {
		return fmt.Errorf("%w: shards: 2^%d, but each of the %d participants needs at least one shard", shard.ErrPlan, o.Plan.LogShards, 1+len(o.Helpers))
	}
	return nil
}

// invite asks the helpers into a proof. The caller must dismiss them.
func (o *Options) invite(in *crew.Invitation) *crew.Crew {
	var links []*crew.Link
	for _, h := range o.Helpers {
		links = append(links, &h.link)
	}
	return crew.Invite(links, in, o.Clock)
}

// share conducts a proof from a seat, and verifies it.
func (p *Prepared) share(k *Keys, chainID uint64, want [][]field.Elem, o Options) (*Made, error) {
	if err := o.cut(k.PK); err != nil {
		return nil, err
	}
	in := &crew.Invitation{Fingerprint: k.VK.Fingerprint(), ChainID: chainID, Plan: o.Plan}
	if !o.HelpersHaveWitness {
		in.Witness = p.Witness.Binary()
	}
	helpers, s := o.invite(in), o.Seat
	defer helpers.Dismiss()
	if err := s.take(k, p, &o); err != nil {
		return nil, err
	}
	helpers.Conduct(&s.seat)
	made, err := p.conduct(k, chainID, &stark.Witness{Traces: s.traces, Publics: s.seat.Job.Publics}, want, o, stark.Options{
		Own: s.seat.Part, Runner: func(*shard.Job, *shard.Participant) shard.Runner { return helpers },
	})
	return k.verified(o.Device, made, err)
}

// verified judges a proof to which other devices have contributed.
func (k *Keys) verified(dev device.Device, made *Made, err error) (*Made, error) {
	if err == nil {
		f := made.File
		err = verifier.VerifyBytesOn(dev.For, k.PK.Sys, &verifier.Statement{LogHeights: f.LogHeights, Publics: f.Publics}, f.Proof, codec.MaxProofBytes)
	} else if !errors.Is(err, stark.ErrResult) {
		return nil, err
	}
	if err != nil {
		return nil, fmt.Errorf("%w, on this machine or on a helper: %v", ErrFault, err)
	}
	return made, nil
}

// Help takes part in the proofs under these keys that the other end of a stream conducts, until it
// has gone, and closes the stream.
func Help(stream io.ReadWriteCloser, k *Keys, chainID uint64, dev *device.CPU) error {
	defer stream.Close()
	link := &crew.Link{Stream: stream}
	for {
		in, err := accept(link, k.VK.Fingerprint(), chainID, circuit.MaxWitnessBytes, nil)
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		var s Seat
		p, err := PrepareOn(dev, k.VK.Family, in.Witness)
		if err == nil {
			p, err = p.For(k.VK)
		}
		if err == nil {
			err = s.take(k, p, &Options{Plan: in.Plan, Device: dev})
		}
		if err == nil {
			err = s.seat.Serve(link, nil)
		} else if crew.Decline(link) == nil {
			err = nil // the conductor says what is wrong
		}
		if s.Release(); err != nil {
			return err
		}
	}
}

// accept waits for an invitation to a proof under the key with this fingerprint.
func accept(l *crew.Link, fingerprint [32]byte, chainID uint64, maxWitnessBytes int, held []int) (*crew.Invitation, error) {
	in, err := crew.Accept(l, maxWitnessBytes, held)
	if err == nil && (in.Fingerprint != fingerprint || in.ChainID != chainID) {
		err = fmt.Errorf("%w: the coordinator asked for key %x on chain %d", ErrKey, in.Fingerprint, in.ChainID)
	}
	return in, err
}

package uptime

import (
	"errors"
	"fmt"

	"rpp-node/prover/chain/header"
	"rpp-node/prover/chain/signature"
	"rpp-node/prover/chain/timetoke"
	"rpp-node/prover/chain/tree"
	"rpp-node/prover/chain/validator"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/uptime/internal/tables"
)

// Witness is what a prover must know: the chain at one time, and windows of heartbeats.
type Witness struct {
	Variant     string
	Chain       uint64
	Epoch       uint32        // of all headers and validators
	Accumulator gadget.Digest // root over the anchors of headers
	Timetoke    gadget.Digest // root over the records, before the first window
	Windows     []Window
}

// Window is a run of heartbeats of one validator. It starts where his record ends.
type Window = tables.Window

// Heartbeat is a validator's signature of the anchor of a header.
type Heartbeat = tables.Heartbeat

// EpochLimit is above every epoch whose slots the accumulator has places for.
const EpochLimit = 1 << header.Depth / validator.SlotsPerEpoch

// ErrWitness is wrapped by every error about a witness, decoding included.
var ErrWitness = errors.New("uptime: invalid witness")

func bad(format string, a ...any) error {
	return fmt.Errorf("%w: %s", ErrWitness, fmt.Sprintf(format, a...))
}

// Check reports why w is no witness of v, or nil. A witness that passes can be proven.
func (w *Witness) Check(v Variant) error {
	_, err := w.judge(v)
	return err
}

// Claim is what a window proves of one validator: uptime from the one full hour to the
// other.
type Claim struct {
	Address gadget.Digest `json:"address"`
	Key     gadget.Digest `json:"key"` // that the epoch's set must give him
	Start   header.Time   `json:"start"`
	End     header.Time   `json:"end"`
}

// verdict is what the windows lead to.
type verdict struct {
	after  gadget.Digest // root over the records
	claims []Claim

	unsigned map[*Heartbeat]error
}

// judge applies the chain's rules to w, one window after another.
func (w *Witness) judge(v Variant) (*verdict, error) {
	switch n := len(w.Windows); {
	case w.Variant != v.Name:
		return nil, bad("variant: the witness is for %q, but the circuit is %q; choose the circuit that the witness names", w.Variant, v.Name)
	case w.Epoch >= EpochLimit:
		return nil, bad("epoch: %d, but the maximum is %d; use the epoch of the headers", w.Epoch, EpochLimit-1)
	case !w.Accumulator.Reduced() || !w.Timetoke.Reduced():
		return nil, bad("accumulator, timetoke: an element is not below the modulus; decode digests with gadget.DecodeDigest")
	case n < 1 || n > v.Windows:
		return nil, bad("windows: %d, but %s supports 1 to %d; choose another variant", n, v.Name, v.Windows)
	}
	result := &verdict{after: w.Timetoke, unsigned: w.unsigned(v)}
	for i := range w.Windows {
		if err := w.judgeWindow(v, &w.Windows[i], result); err != nil {
			return nil, fmt.Errorf("%w: windows[%d].%w", ErrWitness, i, err)
		}
	}
	return result, nil
}

func (w *Witness) judgeWindow(v Variant, x *Window, result *verdict) error {
	switch n := len(x.Heartbeats); {
	case !x.Key.Reduced():
		return errors.New("key: an element is not below the modulus; decode digests with gadget.DecodeDigest")
	case x.Place >= 1<<timetoke.Depth:
		return fmt.Errorf("place: %d, but the maximum is %d; use the position of the record in the tree", x.Place, 1<<timetoke.Depth-1)
	case n < 1 || n > v.Heartbeats:
		return fmt.Errorf("heartbeats: %d, but %s supports 1 to %d; remove heartbeats where the gap limit allows it, or choose another variant", n, v.Name, v.Heartbeats)
	}
	if err := x.Record.Check(); err != nil {
		return fmt.Errorf("record: %w; take the record from the ledger", err)
	}
	if !reduced(x.Path[:]) || tree.RootOf(uint64(x.Place), x.Record.Leaf(), x.Path[:]) != result.after {
		return errors.New("path: the Merkle path does not lead from the record to the root of the records; take the record and the " +
			"path from one ledger, after applying the earlier windows")
	}
	proven := x.Record.Proven
	for i := range x.Heartbeats {
		h := &x.Heartbeats[i]
		if err := w.judgeHeartbeat(x, h, proven); err != nil {
			return fmt.Errorf("heartbeats[%d].%w", i, err)
		}
		if err := result.unsigned[h]; err != nil {
			return fmt.Errorf("heartbeats[%d].signature: %w; use this validator's signature of this header", i, err)
		}
		proven = h.Time
	}
	next, hours := x.Record.Credit(proven)
	if hours == 0 {
		return fmt.Errorf("heartbeats: no full hour is completed between times %d and %d; wait for the next full hour", x.Record.Proven, proven)
	}
	result.after = tree.RootOf(uint64(x.Place), next.Leaf(), x.Path[:])
	result.claims = append(result.claims, Claim{
		Address: x.Record.Address,
		Key:     x.Key,
		Start:   header.Time(x.Record.Proven.Hours() * header.Hour),
		End:     header.Time(proven.Hours() * header.Hour),
	})
	return nil
}

// judgeHeartbeat judges a heartbeat of x, up to which uptime is proven until then.
func (w *Witness) judgeHeartbeat(x *Window, h *Heartbeat, proven header.Time) error {
	anchor := header.Anchor{Header: h.Header, Chain: w.Chain, Time: h.Time}
	switch {
	case h.Slot >= validator.SlotsPerEpoch:
		return fmt.Errorf("slot: %d, but an epoch has %d slots; start another window in the next epoch", h.Slot, validator.SlotsPerEpoch)
	case h.Time < proven || h.Time > header.MaxTime:
		return fmt.Errorf("time: %d is before %d or after the maximum time; sort the heartbeats by time, starting after the record's proven time", h.Time, proven)
	case h.Time > proven+timetoke.GapMax:
		return fmt.Errorf("time: %d is more than %d s after %d; the run of uptime has ended, so resume it first", h.Time, timetoke.GapMax, proven)
	case !h.Header.Reduced():
		return errors.New("header: an element is not below the modulus; decode digests with gadget.DecodeDigest")
	case !reduced(h.Path[:]) || tree.RootOf(h.Position(w.Epoch), anchor.Leaf(), h.Path[:]) != w.Accumulator:
		return errors.New("path: the Merkle path does not lead from the header to the accumulator; take the header, the time and the" +
			" path from one accumulator")
	case h.Signature.Leaf != validator.LeafOf(h.Slot, validator.DutyHeartbeat):
		return fmt.Errorf("signature: leaf %d is not the leaf for a heartbeat in slot %d; sign with leaf %d", h.Signature.Leaf, h.Slot, validator.LeafOf(h.Slot, validator.DutyHeartbeat))
	}
	return nil
}

// unsigned says of each heartbeat whose signature is not its validator's why.
func (w *Witness) unsigned(v Variant) map[*Heartbeat]error {
	var claims []signature.Claim
	var of []*Heartbeat
	for i := range w.Windows {
		x := &w.Windows[i]
		if len(x.Heartbeats) > v.Heartbeats {
			continue // which is refused, and need not be looked at
		}
		for j := range x.Heartbeats {
			h := &x.Heartbeats[j]
			anchor := header.Anchor{Header: h.Header, Chain: w.Chain, Time: h.Time}
			claims, of = append(claims, signature.Claim{Key: x.Key, Message: anchor.Leaf(), Signature: &h.Signature}), append(of, h)
		}
	}
	unsigned := map[*Heartbeat]error{}
	for i, err := range signature.VerifyAll(claims) {
		if err != nil {
			unsigned[of[i]] = err
		}
	}
	return unsigned
}

func reduced(path []gadget.Digest) bool {
	for _, d := range path {
		if !d.Reduced() {
			return false
		}
	}
	return true
}

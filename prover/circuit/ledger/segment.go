package ledger

import (
	"fmt"
	"slices"

	"rpp-node/prover/chain/account"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger/internal/tables"
)

// Segment is the place of a list in a block that is too large for one proof. The first has neither
// Prior nor Carried; each other has List and Fees of the one before.
type Segment = tables.Segment

// SegmentDigest is the digest of a segment's list. That of the last stands for the whole block.
func SegmentDigest(h Head, prior gadget.Digest, ids []gadget.Digest) gadget.Digest {
	height, chain := gadget.LimbsOfU64(h.Height), gadget.LimbsOfU64(h.Chain)
	return gadget.Hash(tables.SegmentList, slices.Concat(height[:], chain[:], h.Proposer[:], prior[:], concat(ids)))
}

// pays says whether the proposer receives fees at the end of the list.
func (w *Witness) pays() bool { return w.Family.Block && (w.Segment == nil || w.Segment.Last) }

// OpenBlock makes the witnesses of a block of any size, each of so many transactions but the last, and
// leaves accounts as they are after it, or after an error somewhere within it.
// A variant that is not for segments takes a block that needs one.
func (v Variant) OpenBlock(accounts *account.Tree, h Head, transfers []Transfer, each int) (all []*Witness, err error) {
	if each < 1 || !v.Segment && len(transfers) > each {
		return nil, fmt.Errorf("%w: %s does not support %d transactions in lists of %d", ErrVariant, v.Name, len(transfers), each)
	}
	for at := (Segment{}); !at.Last; {
		n := min(each, len(transfers))
		at.Last = n == len(transfers)
		w := v.open(accounts, h, transfers[:n:n], at)
		in, err := w.apply(v, nil)
		if err == nil {
			err = advance(accounts, in)
		}
		if err != nil {
			return nil, fmt.Errorf("segment %d: %w", len(all)+1, err)
		}
		p := w.statement(in)
		all, transfers, at.Prior, at.Carried = append(all, w), transfers[n:], p.List, p.Fees
	}
	return all, nil
}

// advance makes a list's changes in the tree of all accounts.
func advance(accounts *account.Tree, in *tables.Input) (err error) {
	var changes []*tables.Change
	for i := range in.Transfers {
		changes = append(changes, &in.Transfers[i].Payment, &in.Transfers[i].Receiver)
	}
	if in.Fees != nil {
		changes = append(changes, &in.Fees.Receiver)
	}
	for _, c := range changes {
		if c.Added() {
			_, _, err = accounts.Insert(c.New)
		} else {
			_, err = accounts.Update(c.New)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

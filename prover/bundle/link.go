package bundle

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger"
	"rpp-node/prover/circuit/pruning"
	"rpp-node/prover/circuit/state"
	"rpp-node/prover/circuit/transaction"
	"rpp-node/prover/circuit/uptime"
	"rpp-node/prover/container"
	"rpp-node/prover/field"
	"rpp-node/prover/plaintext"
)

// Statement is what one child states.
type Statement struct {
	Family, Variant string
	ChainID         uint64
	Publics         [][]field.Elem // by table
}

// Of is what a proof file says that it states.
func Of(f *container.File) Statement { return Statement{f.Family, f.Variant, f.ChainID, f.Publics} }

// ErrLink is wrapped where statements are no chain.
var ErrLink = errors.New("no chain")

// ChildError says which child is at fault, counted from 1.
type ChildError struct {
	Child int
	Err   error
}

func (e *ChildError) Error() string { return fmt.Sprintf("child %d: %v", e.Child, e.Err) }
func (e *ChildError) Unwrap() error { return e.Err }

// Span is where a chain begins and ends: roots of accounts or of timetoke records, or folds of pruning.
type Span struct {
	Before gadget.Digest `json:"before"`
	After  gadget.Digest `json:"after"`
}

// Check says what the children state together. They begin and end with a block, not within one. A
// *ChildError names the first that does not fit.
func Check(children []Statement) (Span, error) {
	if n := len(children); n < 1 || n > MaxChildren {
		return Span{}, fmt.Errorf("%w: %d children, want 1 to %d", ErrLink, n, MaxChildren)
	}
	for i := 1; i < len(children); i++ {
		if _, _, err := joints(children[i-1]); err != nil {
			return Span{}, &ChildError{i, err}
		}
		if err := Follows(children[i-1], children[i]); err != nil {
			return Span{}, &ChildError{i + 1, err}
		}
	}
	first, _, err := joints(children[0])
	if err != nil || first.within {
		return Span{}, &ChildError{1, cmp.Or(err, fmt.Errorf("%w: it is not the first segment of its block", ErrLink))}
	}
	_, last, err := joints(children[len(children)-1])
	if err != nil || last.within {
		return Span{}, &ChildError{len(children), cmp.Or(err, fmt.Errorf("%w: it is not the last segment of its block", ErrLink))}
	}
	return Span{first.root, last.root}, nil
}

// Follows refuses a statement that does not begin where another ends.
func Follows(before, next Statement) error {
	_, end, err := joints(before)
	if err != nil {
		return err
	}
	start, _, err := joints(next)
	if err != nil {
		return err
	}
	for _, c := range []struct {
		what      string
		got, want any
	}{
		{"family", next.Family, before.Family}, {"chain id", next.ChainID, before.ChainID}, {"chain", start.chain, end.chain},
		{"root or fold", start.root, end.root}, {"height", start.height, end.height},
		{"prior list", start.list, end.list}, {"carried fees", start.fees, end.fees}, {"open block", start.within, end.within},
	} {
		if c.got != c.want {
			return fmt.Errorf("%w: it begins with %s %v, the one before leaves %v", ErrLink, c.what, c.got, c.want)
		}
	}
	return nil
}

// joint is what two neighbours must agree on.
type joint struct {
	chain  uint64
	root   gadget.Digest
	height gadget.U128 // of the block that comes, or goes on; it does not wrap
	within bool        // a block; then:
	list   gadget.Digest
	fees   gadget.U128
}

// joints reads the two ends of a statement. All versions of a variant have the same public values.
func joints(s Statement) (start, end joint, err error) {
	values := slices.Concat(s.Publics...) // one table has them all
	switch s.Family {
	case state.Family.Name:
		start, end, err = ofLedger(state.Family, s.Variant, values)
	case transaction.Family.Name:
		start, end, err = ofLedger(transaction.Family, s.Variant, values)
	case pruning.Family:
		var p pruning.Publics
		p, err = pruning.DecodePublics(values)
		start, end = joint{root: p.FoldIn, height: gadget.U128{Lo: p.From}}, joint{root: p.FoldOut, height: above(p.To)}
	case uptime.Family:
		var v uptime.Variant
		var p uptime.Publics
		if v, err = uptime.VariantByName(s.Variant); err == nil {
			p, err = uptime.DecodePublics(v, values)
		}
		start, end = joint{chain: p.Chain, root: p.Before}, joint{chain: p.Chain, root: p.After}
	default:
		err = fmt.Errorf("proofs of family %s stand alone", plaintext.Quote(s.Family))
	}
	if err != nil {
		err = fmt.Errorf("%w: %v", ErrLink, err)
	}
	return start, end, err
}

func ofLedger(f *ledger.Family, variant string, values []field.Elem) (start, end joint, err error) {
	v, err := f.Variant(variant)
	if err != nil {
		return start, end, err
	}
	p, err := v.DecodePublics(values)
	start = joint{chain: p.Chain, root: p.Before, height: gadget.U128{Lo: p.Height}, list: p.Segment.Prior, fees: p.Segment.Carried}
	start.within = start.list != gadget.Digest{} || start.fees != gadget.U128{}
	end = joint{chain: p.Chain, root: p.After, height: start.height}
	if v.Segment && !p.Segment.Last {
		end.within, end.list, end.fees = true, p.List, p.Fees
	} else if f.Block {
		end.height = above(p.Height)
	}
	return start, end, err
}

func above(height uint64) gadget.U128 {
	next, _ := gadget.U128{Lo: height}.Add(gadget.U128{Lo: 1})
	return next
}

// Alone refuses a statement that means nothing without its neighbours: a segment that is not all of its block.
func Alone(s Statement) error {
	if start, end, err := joints(s); err == nil && (start.within || end.within) {
		return fmt.Errorf("%w: a segment of a block counts in its bundle only", ErrLink)
	}
	return nil
}

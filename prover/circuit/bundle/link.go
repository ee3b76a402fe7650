package bundle

import (
	"cmp"
	"errors"
	"fmt"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/field"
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
var ErrLink = errors.New("the proofs do not form a chain")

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
		if _, _, err := boundaries(children[i-1]); err != nil {
			return Span{}, &ChildError{i, err}
		}
		if err := Follows(children[i-1], children[i]); err != nil {
			return Span{}, &ChildError{i + 1, err}
		}
	}
	first, _, err := boundaries(children[0])
	if err != nil || first.OpenBlock {
		return Span{}, &ChildError{1, cmp.Or(err, fmt.Errorf("%w: the proof is not the first segment of its block", ErrLink))}
	}
	_, last, err := boundaries(children[len(children)-1])
	if err != nil || last.OpenBlock {
		return Span{}, &ChildError{len(children), cmp.Or(err, fmt.Errorf("%w: the proof is not the last segment of its block", ErrLink))}
	}
	return Span{first.Root, last.Root}, nil
}

// Follows refuses a statement that does not begin where another ends.
func Follows(before, next Statement) error {
	_, end, err := boundaries(before)
	if err != nil {
		return err
	}
	start, _, err := boundaries(next)
	if err != nil {
		return err
	}
	if err := compare([]part{{"family", next.Family, before.Family}, {"chain id", next.ChainID, before.ChainID}}); err != nil {
		return err
	}
	return Meet(end, start)
}

// Meet refuses a start that is not the end of the previous statement.
func Meet(end, start circuit.Boundary) error {
	return compare([]part{
		{"chain", start.Chain, end.Chain},
		{"root or fold", start.Root, end.Root}, {"height", start.Height, end.Height},
		{"prior list", start.List, end.List}, {"carried fees", start.Fees, end.Fees}, {"open block", start.OpenBlock, end.OpenBlock},
	})
}

// part is something that a statement must have in common with the previous statement.
type part struct {
	what      string
	got, want any
}

func compare(parts []part) error {
	for _, c := range parts {
		if c.got != c.want {
			return fmt.Errorf("%w: the proof begins with %s %v, but the previous proof ends with %v", ErrLink, c.what, c.got, c.want)
		}
	}
	return nil
}

// boundaries returns where a statement starts and ends.
func boundaries(s Statement) (start, end circuit.Boundary, err error) {
	if start, end, err = circuit.Boundaries(s.Family, s.Variant, s.Publics); err != nil {
		err = fmt.Errorf("%w: %v", ErrLink, err)
	}
	return start, end, err
}

// Alone refuses a statement that means nothing without its neighbours: a segment that is not all of its block.
func Alone(s Statement) error {
	if start, end, err := boundaries(s); err == nil && (start.OpenBlock || end.OpenBlock) {
		return fmt.Errorf("%w: the proof of a block segment is valid only as part of its bundle", ErrLink)
	}
	return nil
}

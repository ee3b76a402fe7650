package offline

import (
	"cmp"
	"fmt"
	"io"
	"time"

	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/gadget"
)

// AggregateResult is what a verified aggregate states.
type AggregateResult struct {
	Verified *aggregate.Verified `json:"-"`

	Verdict    string           `json:"verdict"`
	Program    string           `json:"program"`
	Sealed     bool             `json:"sealed"`
	ChainID    uint64           `json:"chain_id"`
	Set        aggregate.Digest `json:"set"`
	EarlierSet bool             `json:"earlier_set"`
	Count      uint32           `json:"count"`
	Items      aggregate.Digest `json:"items"`
	Chains     []aggregateChain `json:"chains"`
	Bits       float64          `json:"bits_proven"`
	FileBytes  int              `json:"file_bytes"`
	VerifyMS   float64          `json:"verify_ms"`
	// Inputs are those of the items files that have been checked.
	Inputs []aggregate.Item `json:"inputs,omitempty"`
	// These fields say what the reader has not seen. aggregate.Leaves describes them.
	LeavesShown uint32             `json:"leaves_shown"`
	Gaps        []aggregate.Gap    `json:"leaves_not_shown"`
	Unseen      []aggregate.Unseen `json:"unseen"`
	UnusedFiles []string           `json:"unused_items_files,omitempty"`
	Weakness    string             `json:"weakness,omitempty"`

	leaves *aggregate.Leaves
}

// aggregateChain is the linked proofs of one family.
type aggregateChain struct {
	Family string        `json:"family"`
	Count  uint32        `json:"count"`
	Chain  uint64        `json:"chain"` // that the statements name
	Before gadget.Digest `json:"before"`
	After  gadget.Digest `json:"after"`
	// The height of the first block, and of the block after the last. Both are 0 in a family without heights.
	FirstHeight gadget.U128 `json:"first_height"`
	NextHeight  gadget.U128 `json:"next_height"`
}

// VerifyAggregate verifies an aggregate, and checks its items.
func VerifyAggregate(set *aggregate.Set, file []byte, items ItemsFlags) (*AggregateResult, error) {
	start := time.Now()
	v, err := set.Verify(file)
	if err != nil {
		return nil, err
	}
	return DescribeAggregate(v, len(file), output.MillisSince(start), items)
}

// CheckMadeAggregate is for a command that has just made an aggregate from its user's own inputs. It checks the root's proof
// but no items, so its verdict is "made" and not "verified".
func CheckMadeAggregate(set *aggregate.Set, file []byte) (*AggregateResult, error) {
	r, err := VerifyAggregate(set, file, ItemsFlags{AcceptUnseenLeaves: true})
	if err == nil {
		r.Verdict = "made"
	}
	return r, err
}

// DescribeAggregate checks the items of an aggregate that has been verified, and returns what they state together.
func DescribeAggregate(v *aggregate.Verified, fileBytes int, verifyMS float64, items ItemsFlags) (*AggregateResult, error) {
	l, unused, err := items.leaves(v)
	if err != nil {
		return nil, err
	}
	r := &AggregateResult{
		Verified: v, Verdict: "verified", Program: v.Program, Sealed: v.Sealed(), ChainID: v.ChainID, Set: v.Set, EarlierSet: v.Earlier,
		Count: v.Count, Items: v.Items, Chains: []aggregateChain{}, Bits: v.Bits, FileBytes: fileBytes, VerifyMS: verifyMS,
		Inputs: l.Items, LeavesShown: l.Shown, Gaps: append([]aggregate.Gap{}, l.Gaps...), Unseen: append([]aggregate.Unseen{}, l.Unseen...),
		UnusedFiles: unused, Weakness: l.Weakness(), leaves: l,
	}
	for i, family := range aggregate.ChainFamilies() {
		if c := v.Chains[i]; c.Count > 0 {
			r.Chains = append(r.Chains, aggregateChain{family, c.Count, c.Start.Chain, c.Start.Root, c.End.Root, c.Start.Height, c.End.Height})
		}
	}
	return r, nil
}

// Proofs says in words how many proofs the aggregate covers.
func (r *AggregateResult) Proofs() string { return output.Count(r.Count, "proof") }

// CheckMinVersion refuses an aggregate that may have a leaf of a superseded circuit version below the minimum.
func (r *AggregateResult) CheckMinVersion(minimum uint32) error {
	return r.leaves.CheckMinVersion(minimum)
}

// Warn prints the warnings about the aggregate and its items.
func (r *AggregateResult) Warn(w io.Writer) {
	if r.Weakness != "" {
		_ = output.Line(w, 0, "warning: the aggregate may have leaves of a superseded circuit version: %s.", r.Weakness)
	}
	if n := len(r.UnusedFiles); n > 0 {
		_ = output.Line(w, 0, "warning: the aggregate does not confirm %d of the items files, such as %s. Their contents are not shown.", n, r.UnusedFiles[n-1])
	}
}

// PrintStatement prints what the aggregate states, and what the reader has not seen.
func (r *AggregateResult) PrintStatement(w io.Writer) error {
	t, unlinked := output.NewTable(w), r.Count
	for _, c := range r.Chains {
		unlinked -= c.Count
		t.Row("  "+c.Family, output.Count(c.Count, "proof")+", linked")
		t.Row("    before", c.Before)
		t.Row("    after", c.After)
		if last, _ := c.NextHeight.Sub(gadget.U128{Lo: 1}); c.NextHeight != c.FirstHeight {
			t.Row("    heights", fmt.Sprintf("%s to %s", c.FirstHeight, last))
		}
		if c.Chain != 0 {
			t.Row("    chain", c.Chain)
		}
	}
	if unlinked > 0 {
		t.Row("  other", output.Count(unlinked, "proof")+", for which no link is required")
	}
	t.Row("  items", r.Items)
	t.Row("  set", r.Set)
	if r.Sealed {
		t.Row("  sealed", "yes, so this file cannot be extended")
	}
	if err := t.Flush(); err != nil {
		return err
	}
	for i, in := range r.Inputs {
		if err := printAggregateInput(w, i, in); err != nil {
			return err
		}
	}
	fmt.Fprintf(w, "%.2f bits proven, by the weakest key that the set allows\n", r.Bits)
	return r.printUnseen(w)
}

func (r *AggregateResult) printUnseen(w io.Writer) error {
	if _, err := fmt.Fprintln(w, r.leaves); err != nil || len(r.Gaps) == 0 {
		return err
	}
	t := output.NewTable(w)
	for _, gap := range r.Gaps {
		t.Row("  not shown", gap)
	}
	for _, u := range r.Unseen {
		noun := "leaves"
		if u.Count == 1 {
			noun = "leaf"
		}
		t.Row(fmt.Sprintf("  unseen in %d %s %s", u.Count, cmp.Or(u.Family, "other"), noun), u)
	}
	if err := t.Flush(); err != nil {
		return err
	}
	return output.Line(w, 0, "The prover chose the unseen values. Check them with 'rpp-node verify --items PATH' before you rely on this aggregate.")
}

func printAggregateInput(w io.Writer, i int, in aggregate.Item) error {
	what, values := fmt.Sprintf("%s/%s, not linked", in.Family, in.Variant), in.Statement
	if in.Linked {
		what = fmt.Sprintf("%s/%s, linked", in.Family, in.Variant)
	} else if in.Family == "" {
		what, values = "an aggregate of "+output.Count(in.Count, "proof"), []circuit.Value{{Name: "items", Value: in.Items.String()}}
	}
	fmt.Fprintf(w, "input %d: %s\n", i+1, what)
	t := output.NewTable(w)
	for _, v := range values {
		t.Row("  "+v.Name, v.Value)
	}
	return t.Flush()
}

package offline

import (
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
	// Inputs are those of an items file that has been checked.
	Inputs []aggregate.Item `json:"inputs,omitempty"`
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

// VerifyAggregate verifies an aggregate.
func VerifyAggregate(set *aggregate.Set, file []byte) (*AggregateResult, error) {
	start := time.Now()
	v, err := set.Verify(file)
	if err != nil {
		return nil, err
	}
	r := &AggregateResult{
		Verified: v, Verdict: "verified", Program: v.Program, Sealed: v.Sealed(), ChainID: v.ChainID, Set: v.Set, EarlierSet: v.Earlier,
		Count: v.Count, Items: v.Items, Chains: []aggregateChain{}, Bits: v.Bits, FileBytes: len(file), VerifyMS: output.MillisSince(start),
	}
	for i, family := range aggregate.ChainFamilies() {
		if c := v.Chains[i]; c.Count > 0 {
			r.Chains = append(r.Chains, aggregateChain{family, c.Count, c.Start.Chain, c.Start.Root, c.End.Root, c.Start.Height, c.End.Height})
		}
	}
	return r, nil
}

func countProofs(count uint32) string {
	if count == 1 {
		return "1 proof"
	}
	return fmt.Sprintf("%d proofs", count)
}

// Proofs says in words how many proofs the aggregate covers.
func (r *AggregateResult) Proofs() string { return countProofs(r.Count) }

// PrintStatement prints what the aggregate states.
func (r *AggregateResult) PrintStatement(w io.Writer) error {
	t, unlinked := output.NewTable(w), r.Count
	for _, c := range r.Chains {
		unlinked -= c.Count
		t.Row("  "+c.Family, countProofs(c.Count)+", linked")
		t.Row("    before", c.Before)
		t.Row("    after", c.After)
		if last, _ := c.NextHeight.Sub(gadget.U128{Lo: 1}); c.NextHeight != c.FirstHeight {
			t.Row("    heights", fmt.Sprintf("%s to %s", c.FirstHeight, last))
		}
	}
	if unlinked > 0 {
		t.Row("  not linked", countProofs(unlinked))
	}
	t.Row("  items", r.Items)
	t.Row("  set", r.Set)
	if err := t.Flush(); err != nil {
		return err
	}
	for i, in := range r.Inputs {
		if err := printAggregateInput(w, i, in); err != nil {
			return err
		}
	}
	_, err := fmt.Fprintf(w, "%.2f bits proven, by the weakest key that the set allows\n", r.Bits)
	return err
}

func printAggregateInput(w io.Writer, i int, in aggregate.Item) error {
	what, values := fmt.Sprintf("%s/%s, not linked", in.Family, in.Variant), in.Statement
	if in.Linked {
		what = fmt.Sprintf("%s/%s, linked", in.Family, in.Variant)
	} else if in.Family == "" {
		what, values = "an aggregate of "+countProofs(in.Count), []circuit.Value{{Name: "items", Value: in.Items.String()}}
	}
	fmt.Fprintf(w, "input %d: %s\n", i+1, what)
	t := output.NewTable(w)
	for _, v := range values {
		t.Row("  "+v.Name, v.Value)
	}
	return t.Flush()
}

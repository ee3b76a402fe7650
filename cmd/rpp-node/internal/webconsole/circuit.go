package webconsole

import (
	"context"
	"fmt"

	"rpp-node/cluster/api/proto/rpp/consolev1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
)

// outline downloads the definition of a registered circuit, and describes it.
func (v *viewer) outline(ctx context.Context, req *rppv1.GetCircuitRequest) (*consolev1.Outline, error) {
	req.WithBody = true
	resp, err := v.Circuits.Get(ctx, req)
	if err != nil {
		return nil, err
	}
	s, err := usercircuit.Registered(resp.Body)
	if err != nil {
		return nil, fault.New(fault.CodeCorrupt, "the cluster sent an invalid definition: %w", err)
	}
	return formatOutline(s), nil
}

func formatOutline(s custom.Circuit) *consolev1.Outline {
	o, p := offline.OutlineOf(s), s.Scheme()
	f := p.FRI
	hash, hiding := o.Hash, "no, a proof may reveal information about its witness"
	if o.OwnConstants {
		hash += " with custom round constants"
	}
	if h := o.Hiding; h != nil {
		hiding = fmt.Sprintf("%d random codewords, salts of %d elements (%d in FRI's trees)", h.RandomCodewords, h.Salt, h.FRISalt)
		for _, warning := range h.Warnings {
			hiding += ". " + warning
		}
	}
	out := &consolev1.Outline{Hiding: p.Hides(), Parameters: []*consolev1.Value{
		{Name: "Protocol", Value: fmt.Sprintf("%s in format %s", o.Kind, o.Format)},
		{Name: "Field", Value: fmt.Sprintf("%s, with an extension of degree %d", o.Field, o.Degree)},
		{Name: "Hash suite", Value: hash},
		{Name: "FRI", Value: fmt.Sprintf("blow-up %d, %d queries, arity up to %d", 1<<f.LogBlowup, f.NumQueries, 1<<f.MaxLogArity)},
		{Name: "Grinding bits", Value: fmt.Sprintf("lookups %d, out-of-domain point %d, batching %d, each fold %d, queries %d",
			p.LookupPoWBits, p.OODPoWBits, p.BatchPoWBits, f.CommitPoWBits, f.QueryPoWBits)},
		{Name: "Hiding", Value: hiding},
	}}
	if o.Warning != "" {
		out.Parameters = append(out.Parameters, &consolev1.Value{Name: "Warning", Value: o.Warning})
	}
	for _, t := range o.Tables {
		table := &consolev1.OutlineTable{
			Name: t.Name, Columns: uint32(t.Columns), PreprocessedColumns: uint32(t.Preprocessed), PeriodicColumns: uint32(t.Periodic),
			PublicValues: uint32(t.Publics), Constraints: uint32(t.Constraints), Degree: uint32(t.Degree),
		}
		if t.LogHeight != nil {
			table.LogHeight = new(uint32(*t.LogHeight))
		}
		for _, l := range t.Lookups {
			table.Lookups = append(table.Lookups, &consolev1.OutlineLookup{Kind: l.Kind, Bus: l.Bus, Columns: uint32(l.Columns), Messages: uint32(l.Messages)})
		}
		out.Tables = append(out.Tables, table)
	}
	return out
}

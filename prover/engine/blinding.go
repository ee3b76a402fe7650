package engine

import (
	"fmt"

	"rpp-node/prover/air"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/system/weakness"
)

// ShortBlinding is the reason for which a tenant cannot accept a revealed bus in a circuit that has blinding.
const ShortBlinding = "a cluster requires complete blinding"

// hide gives a witness its masks, and new blinding messages that follow from them. Its only error is that of stop, which
// may be nil.
func hide(s *system.System, w *stark.Witness, masks *mask.Source, stop func() error) (err error) {
	w.Masks = masks
	values, searchable := lookupWitness(s.Circuit, w)
	if !searchable {
		return nil
	}
	fill := func(random []field.Elem) {
		w.Masks = masks.ForRenewal()
		w.Masks.Fill(random, mask.Stream{Purpose: mask.Blinding}, 0)
	}
	w.Renewal, err = lookup.Renew(s.Circuit, s.Ext.D, values, fill, stop)
	return err
}

// lookupWitness returns the values in which links are sought. There is no search without lookups, or in a witness of the
// wrong shape, which the prover and Diagnose refuse.
func lookupWitness(c *air.Circuit, w *stark.Witness) (values lookup.Witness, searchable bool) {
	height := func(table int) int { return w.Traces[table].Height() }
	if !c.HasLookups() || c.CheckShape(w.Traces, w.Publics) != nil || c.CheckPeriodic(w.Periodic, height) != nil {
		return values, false
	}
	values = lookup.Witness{Publics: w.Publics, Periodic: w.Periodic}
	for _, trace := range w.Traces {
		values.Traces = append(values.Traces, trace.Values)
	}
	return values, true
}

// CheckLinks returns the *weakness.Error with which a Job refuses traces that do not send the blinding of their circuit,
// or nil. If stop is not nil, an error from stop ends the check.
func CheckLinks(s *system.System, st *verifier.Statement, traces []matrix.Matrix, stop func() error) error {
	values, searchable := lookupWitness(s.Circuit, NewWitness(s, st, traces, nil /* seed */))
	if !s.Hides() || !searchable {
		return nil
	}
	gap, err := lookup.FindGap(s.Circuit, s.Ext.D, values, stop)
	if err != nil {
		return err
	}
	return refuseGap(s, gap)
}

// refuseGap returns a *weakness.Error if the circuit has the blinding that it needs, but the traces leave a gap. A circuit
// that lacks the blinding passes, because package key refuses it before there are traces.
func refuseGap(s *system.System, gap *lookup.Gap) error {
	if gap == nil || len(lookup.Gaps(s.Circuit, s.Ext.D)) > 0 {
		return nil
	}
	return &weakness.Error{Weakness: weakness.Weakness{
		Name: weakness.RevealedBus, Table: gap.Tables[0], Remedy: gap.Remedy,
		Problem: fmt.Sprintf("the traces do not blind bus %q", gap.Bus),
	}}
}

// checkRenewal is refuseGap for the witness of an attempt.
func (e *execution) checkRenewal(w *stark.Witness) error {
	if e.options.Accepted.Has(weakness.RevealedBus) {
		return nil
	}
	refusal := refuseGap(e.Key.Sys, w.Renewal.Gap)
	if refusal == nil {
		return nil
	}
	// A blinding bus that is not balanced has no links either, and its row is the more useful error.
	if err := e.explainTraces(w.Traces, e.options); err != nil {
		return err
	}
	if e.Policy == Tenant {
		return &InvalidWitness{Err: weakness.Forbid(refusal, ShortBlinding)}
	}
	return refusal
}

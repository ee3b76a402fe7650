package main

import (
	"rpp-node/cluster/client"
	"rpp-node/prover/air"
	"rpp-node/prover/chain/timetoke"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/consensus"
	"rpp-node/prover/circuit/ledger"
	"rpp-node/prover/circuit/pruning"
	"rpp-node/prover/circuit/uptime"
	"rpp-node/prover/key"
	"rpp-node/prover/lookup"
	"rpp-node/prover/p3"
	"rpp-node/prover/proof"
	"rpp-node/prover/system"
)

// The documentation mentions these names without an example.
var _ = []any{
	client.Interrupted{}.IDs, client.Stored, (*client.Client).Cancel, (*client.Client).SubmitAggregation, (*client.Client).FetchAggregate,
	client.Interrupted{}.Cancelled, client.Client{}.MinVersion, client.CircuitRequest{}.AcceptWeaknesses, client.CircuitRequest{}.Deadline,
	(*client.Client).Fetch, proof.Verifier{}.AcceptWeaknesses, proof.WeaknessError{}, p3.FRIParams{},
	air.Extend, (*air.Builder).Inherit, (*air.Builder).PrepNext,
	circuit.ErrMinVersion, key.Warning, lookup.CheckCounts, lookup.CheckWidths, system.NewCustom,
	consensus.Publics{}, consensus.DecodePublics, pruning.Publics{}, pruning.DecodePublics, uptime.Publics{}, uptime.DecodePublics,
	ledger.Publics{}, ledger.Variant.DecodePublics, ledger.Variant.OpenBlock, ledger.SegmentDigest,
	(*timetoke.Ledger).Open, timetoke.Record.Resume,
}

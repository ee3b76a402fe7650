package estimate

import (
	"errors"
	"slices"
	"time"

	"rpp-node/prover/air"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/verifier"
)

const (
	// trialCells bounds the committed cells of the trial proof, so that it takes under a second.
	trialCells = 1 << 25
	// trialQueries bounds the queries of the trial proof.
	trialQueries = 32
	// hidingLogRows is a height at which every hiding table can mask trialQueries queries.
	hidingLogRows = 7
	// transformShare is about the part of a proof that grows with the log of the height.
	transformShare = 0.3
	// grindSample is how many witnesses each worker tries to measure the rate of grinding.
	grindSample = 1 << 15
)

// errTooWide refuses a circuit whose shortest tables are already too large for a trial.
var errTooWide = errors.New("the circuit is too large for a trial proof, even with the shortest tables")

// ProofTime estimates the time of one proof with the given heights, once the proving key exists.
func ProofTime(s *system.System, logHeights []int, dev device.Device, now func() time.Time) (time.Duration, error) {
	short, least := slices.Clone(logHeights), hidingLogRows*s.LogMasking()
	for engine.CommittedCells(s, short) > trialCells {
		if slices.Max(short) <= least {
			return 0, errTooWide
		}
		for i := range short {
			if short[i] > least {
				short[i]--
			}
		}
	}
	stages, err := trial(s, short, dev, now)
	if err != nil {
		return 0, err
	}
	logs := float64(slices.Max(logHeights)+1) / float64(slices.Max(short)+1)
	scale := engine.CommittedCells(s, logHeights) / engine.CommittedCells(s, short) * (1 - transformShare + transformShare*logs)
	var total float64
	for stage, took := range stages {
		switch stage {
		case stark.StagePrepare:
			total += float64(took)
		case stark.StageQuery:
			total += float64(took) * max(1, float64(s.FRI.NumQueries)/trialQueries)
		default:
			total += float64(took) * scale
		}
	}
	try, err := grindingTry(s, dev, now)
	return time.Duration(total + try*engine.GrindingTries(s, logHeights)), err
}

// trial proves tables of zeros without grinding, and returns the time of each stage.
func trial(s *system.System, logHeights []int, dev device.Device, now func() time.Time) (map[stark.Stage]time.Duration, error) {
	c := &air.Circuit{Field: s.Circuit.Field, Tables: slices.Clone(s.Circuit.Tables)}
	params, protocol := s.FRI, s.Protocol()
	params.CommitPoWBits, params.QueryPoWBits, params.NumQueries = 0, 0, min(params.NumQueries, trialQueries)
	params.LogFinalPolyLen = min(params.LogFinalPolyLen, max(slices.Min(logHeights)-1, 0))
	protocol.LookupPoWBits, protocol.OODPoWBits, protocol.BatchPoWBits = 0, 0, 0
	st := &verifier.Statement{LogHeights: logHeights}
	var traces []matrix.Matrix
	for i, h := range logHeights {
		t := &c.Tables[i]
		if t.PrepWidth > 0 {
			t.Prep = make([]field.Elem, t.PrepWidth<<h)
		}
		trace := matrix.GetWithin(1<<h, 1<<(h+s.LogInPlaceExtension()), t.Width)
		clear(trace.Values)
		traces, st.Publics = append(traces, trace), append(st.Publics, make([]field.Elem, t.Publics))
		st.Periodic = append(st.Periodic, slices.Repeat([][]field.Elem{{0}}, t.Periodic))
	}
	short, err := system.OpenCustom(c, s.Ext, s.Hash, params, protocol)
	if err != nil {
		return nil, err
	}
	if short.Hides() {
		for i := range c.Tables {
			short.PrepSalts = append(short.PrepSalts, make([]field.Elem, short.PrepSaltElements(i)))
		}
	}
	k := stark.NewKey(short, dev)
	defer k.Release()
	k.Programs.Compile()
	stages, current, since := map[stark.Stage]time.Duration{}, stark.StagePrepare, now()
	// The trial proof is discarded and its tables are not secret, so a fixed seed does no harm.
	w := engine.NewWitnessOn(dev, short, st, traces, new([mask.SeedBytes]byte))
	_, err = engine.ProveUnchecked(k, w, stark.Options{Device: dev, Plan: shard.DefaultPlan(), Consume: true, Force: true, Begin: func(next stark.Stage) {
		at := now()
		stages[current] += at.Sub(since)
		current, since = next, at
	}})
	return stages, err
}

// grindingTry measures the nanoseconds that the device takes for one witness.
func grindingTry(s *system.System, dev device.Device, now func() time.Time) (float64, error) {
	t, err := s.Challenger().Start(s.Ext, &challenger.State{})
	if err != nil {
		return 0, err
	}
	began := now()
	tried, err := s.Challenger().Solve(t.Puzzle(), s.Ext.Base, challenger.MaxBits, 0, uint32(dev.Workers())*grindSample, dev.Workers())
	return float64(now().Sub(began)) / float64(max(tried, 1)), err
}

package engine

import (
	"math"

	"rpp-node/prover/engine/stark"
	"rpp-node/prover/system"
)

// This file estimates how much of a proof is finished, for the callback Options.Progress. The prover only says which stage
// it begins, and sometimes how many of the stage's shards (ranges of rows) are finished. The stages differ greatly in
// length, so a progressMeter weights them by the costs that cost.go predicts.
//
// It reports two fractions of the whole work: done is finished, and started is finished or under way. For example,
// with three stages that cost 20, 50 and 30:
//
//	event                                                    done    started
//	The second stage begins.                                 0.2     0.7
//	One of its 4 shards is finished, and one is under way.   0.325   0.45
//	The third stage begins.                                  0.7     1

// stageCost is the work of one stage, in the unit of the costs in cost.go.
type stageCost struct {
	stage stark.Stage
	cost  float64
}

// stageCosts divides the work of a proof among its stages, in their order. It omits making the key. recomputes means
// that the prover lacks the memory to keep the committed rows, and extends them again for the quotient and the queries.
func stageCosts(s *system.System, logHeights []int, recomputes bool) []stageCost {
	h := hashCostsOf(s)
	commits := map[system.RoundKind]float64{}
	var quotient, query, open float64
	for _, r := range s.Rounds(logHeights) {
		commit, reextend := roundCosts(s, r, logHeights, h)
		commits[r.Kind] = commit
		quotient += reextend
		for _, m := range r.Mats {
			// Opening the matrix is estimated to cost as much as extending it to one coset. That cost is divided
			// equally between StageOpen and StageReduce below.
			cosetCost := math.Ldexp(extendCost*float64(m.Width), m.LogHeight)
			open += cosetCost
			if !recomputes {
				continue
			}
			// The queries need the matrix on all cosets again, and the quotient needs the traces on one coset for each of
			// its chunks. The buffers exist by then, so each coset is estimated to cost half as much as at first.
			query += math.Ldexp(cosetCost/2, s.FRI.LogBlowup)
			if r.Kind != system.Quotient && r.Kind != system.Random {
				quotient += math.Ldexp(cosetCost/2, min(s.Layout.Tables[m.Table].LogChunks, s.FRI.LogBlowup))
			}
		}
	}
	for i, logHeight := range logHeights {
		trace, lookups, constraints := tableCosts(s, i, logHeight)
		commits[system.Main] += trace
		commits[system.Permutation] += lookups
		quotient += constraints
	}
	return []stageCost{
		{stark.StagePrepare, baseCost},
		{stark.StageTrace, commits[system.Main]},
		{stark.StageLookup, commits[system.Permutation]},
		{stark.StageQuotient, quotient},
		{stark.StageCommit, commits[system.Quotient] + commits[system.Random]},
		{stark.StageOpen, open / 2},
		{stark.StageReduce, open / 2},
		{stark.StageFold, foldsCost(s, logHeights, h)},
		{stark.StageGrind, h.powAttempt * math.Ldexp(1, s.FRI.QueryPoWBits)},
		{stark.StageQuery, query + proofByteCost*float64(s.LeastProofBytes(logHeights))},
	}
}

// progressMeter tracks one attempt, which is one run of the prover on a job. Call initCosts once, begin at the start of
// each stage, and advance within a stage. On a nil meter, initCosts and begin do nothing.
type progressMeter struct {
	report         func(done, started float64)
	recomputesRows bool
	stages         []stageCost
	totalCost      float64
	// The costs of the earlier stages, and of the present stage.
	finishedCost, currentCost float64
}

// newProgressMeter returns the meter for an attempt, or nil if e.options.Progress is not set. It also returns the options for
// the attempt, through which the prover may report finished shards to the meter.
func (e *execution) newProgressMeter(o stark.Options) (*progressMeter, stark.Options) {
	if e.options.Progress == nil {
		return nil, o
	}
	p := &progressMeter{report: e.options.Progress, recomputesRows: e.recomputesRows(o)}
	// The prover reports the fraction of a step's shards (ranges of rows) that are finished. That is a measure of time
	// only if rows are recomputed, because only then do the shards take equally long.
	if p.recomputesRows {
		o.Progress = p.advance
	}
	return p, o
}

// initCosts predicts the cost of each stage from the heights of the traces. It must be called before the first stage begins.
func (p *progressMeter) initCosts(s *system.System, logHeights []int) {
	if p == nil {
		return
	}
	p.stages = stageCosts(s, logHeights, p.recomputesRows)
	for _, stage := range p.stages {
		p.totalCost += stage.cost
	}
}

// recomputesRows reports whether the attempt begins with too little memory for all its rows. That is so in frugal
// (low-memory) mode, and for a group of devices that together cannot hold all blocks of the extension.
//
// A block is the unit in which rows are stored: one coset, or one shard if there are fewer shards than cosets. For
// example, a blow-up of 8 and 16 shards give 8 blocks, so three devices that hold 2 blocks each must recompute rows.
func (e *execution) recomputesRows(o stark.Options) bool {
	if o.Frugal || e.group == nil {
		return o.Frugal
	}
	maxBlocks := e.maxBlocks(o.Plan)
	// Each helper is assumed to hold as many blocks as this participant. A maxBlocks of 0 means any number.
	return maxBlocks > 0 && maxBlocks*(1+len(e.group.Helpers)) < 1<<min(o.Plan.LogShards, e.Key.Sys.FRI.LogBlowup)
}

// begin reports the start of a stage, with all of that stage under way and none of it finished.
func (p *progressMeter) begin(stage stark.Stage) {
	if p == nil {
		return
	}
	p.finishedCost = 0
	for _, s := range p.stages {
		if s.stage == stage {
			p.currentCost = s.cost
			p.advance(0, 1)
			return
		}
		p.finishedCost += s.cost
	}
}

// advance reports progress within the current stage. done is the fraction of the stage that is finished, and started is
// the fraction that is finished or under way.
func (p *progressMeter) advance(done, started float64) {
	p.report((p.finishedCost+done*p.currentCost)/p.totalCost, (p.finishedCost+started*p.currentCost)/p.totalCost)
}

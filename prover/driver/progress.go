package driver

import (
	"math"

	"rpp-node/prover/stark"
	"rpp-node/prover/system"
)

// stageCost is the work of one stage, in the unit of the costs in work.go.
type stageCost struct {
	stage stark.Stage
	cost  float64
}

// stageCosts divides the work of a proof among its stages, in their order. The key is not included. If recomputes is
// set, the prover extends the committed rows again for the quotient and for the queries.
func stageCosts(s *system.System, logHeights []int, recomputes bool) []stageCost {
	h := hashCostsOf(s)
	commits := map[system.RoundKind]float64{}
	var quotient, query, open float64
	for _, r := range s.Rounds(logHeights) {
		commit, widen := roundCosts(s, r, logHeights, h)
		commits[r.Kind] = commit
		quotient += widen
		for _, m := range r.Mats {
			coset := math.Ldexp(extendCost*float64(m.Width), m.LogHeight)
			open += coset
			if !recomputes {
				continue
			}
			// The buffers exist by then, so an extension costs about half as much.
			query += math.Ldexp(coset/2, s.FRI.LogBlowup)
			if r.Kind != system.Quotient && r.Kind != system.Random {
				quotient += math.Ldexp(coset/2, min(s.Layout.Tables[m.Table].LogChunks, s.FRI.LogBlowup))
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
		{stark.StagePrepare, leastCost},
		{stark.StageTrace, commits[system.Main]},
		{stark.StageLookup, commits[system.Permutation]},
		{stark.StageQuotient, quotient},
		{stark.StageCommit, commits[system.Quotient] + commits[system.Random]},
		{stark.StageOpen, open / 2},
		{stark.StageReduce, open / 2},
		{stark.StageFold, foldsCost(s, logHeights, h)},
		{stark.StageGrind, h.try * math.Ldexp(1, s.FRI.QueryPoWBits)},
		{stark.StageQuery, query + proofByteCost*float64(s.LeastProofBytes(logHeights))},
	}
}

// progress converts the stages and the shards of one attempt into fractions of its work. A nil progress reports nothing.
type progress struct {
	report     func(done, begun float64)
	recomputes bool
	stages     []stageCost
	total      float64
	// The costs of the earlier stages, and of the present stage.
	earlier, present float64
}

// follow returns the progress of an attempt, or nil if nobody follows the job. It also returns the options through which
// the participant reports its shards.
func (j *Job) follow(o stark.Options) (*progress, stark.Options) {
	if j.Progress == nil {
		return nil, o
	}
	p := &progress{report: j.Progress, recomputes: j.recomputes(o)}
	if p.recomputes { // Only then do all shards of a request take equally long.
		o.Progress = p.advance
	}
	return p, o
}

// weigh learns the heights, before the first stage begins.
func (p *progress) weigh(s *system.System, logHeights []int) {
	if p == nil {
		return
	}
	p.stages = stageCosts(s, logHeights, p.recomputes)
	for _, stage := range p.stages {
		p.total += stage.cost
	}
}

// recomputes reports whether the attempt begins with too little memory for all its rows.
func (j *Job) recomputes(o stark.Options) bool {
	if o.Frugal || j.Group == nil {
		return o.Frugal
	}
	maxBlocks := j.maxBlocks(o.Plan)
	return maxBlocks > 0 && maxBlocks*(1+len(j.Group.Helpers)) < 1<<min(o.Plan.LogShards, j.Key.Sys.FRI.LogBlowup)
}

// begin reports the start of a stage.
func (p *progress) begin(stage stark.Stage) {
	if p == nil {
		return
	}
	p.earlier = 0
	for _, s := range p.stages {
		if s.stage == stage {
			p.present = s.cost
			p.advance(0, 1)
			return
		}
		p.earlier += s.cost
	}
}

// advance takes fractions of the present stage.
func (p *progress) advance(done, begun float64) {
	p.report((p.earlier+done*p.present)/p.total, (p.earlier+begun*p.present)/p.total)
}

package shard

import (
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/fri"
	"rpp-node/prover/mask"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
)

// Job is one proof to make, as every participant knows it.
type Job struct {
	Sys        *system.System
	Prep       *Preprocessed // nil without preprocessed columns
	Programs   *Programs
	LogHeights []int
	Publics    [][]field.Elem
	Plan       Plan
	Suite      merkle.Suite
	Rounds     []system.Round
	Arities    []int // of the rounds of folding, as logs
	Folds      fri.Trees
	// Periodic is set by whoever makes the job, if the circuit has periodic columns.
	Periodic air.Periodic
	// Masks is set by whoever makes the job, if the system hides.
	Masks mask.Generator
	// Deferred is set by whoever makes the job, if some traces have not been written yet. It is indexed
	// by table, and has nil for a complete trace.
	Deferred []*matrix.Deferred
	// Progress, if set, is called by a participant that does all shards of a commitment or of the quotient, before each of
	// them. It gets the fractions of the shards that are done, and that are done or under way.
	Progress func(done, begun float64)

	logCrown         int
	shardedFoldCount int // rounds that the shards make
}

// NewJob puts a job together. Heights and public values have been checked.
func NewJob(s *system.System, prep *Preprocessed, programs *Programs, logHeights []int, publics [][]field.Elem, plan Plan) *Job {
	j := &Job{
		Sys: s, Prep: prep, Programs: programs, LogHeights: logHeights, Publics: publics, Plan: plan,
		Suite:    s.Suite(),
		Folds:    s.Folds(),
		Rounds:   s.Rounds(logHeights),
		Arities:  s.Arities(logHeights),
		logCrown: plan.CrownLog(max(s.FRI.CapHeight, s.Protocol().FoldCapHeight)),
	}
	for k, a := range j.Arities {
		if h := j.LogCodeword(k); h <= max(plan.LogGather, j.logCrown) || a > h-plan.LogShards {
			break
		}
		j.shardedFoldCount++
	}
	return j
}

// Shards is their number.
func (j *Job) Shards() int { return 1 << j.Plan.LogShards }

// Cut reports whether the lower levels of a tree lie with the shards.
func (j *Job) Cut(id TreeID) bool {
	if id.Folding {
		return id.Index < j.shardedFoldCount
	}
	r := j.Round(id.Round)
	return r != nil && !j.keyHoldsRows(r.Kind) && j.ShardedRound(r)
}

// Trees says how a tree is hashed and where it ends.
func (j *Job) Trees(id TreeID) fri.Trees {
	if id.Folding {
		return j.Folds
	}
	return fri.Trees{Suite: j.Suite, CapHeight: j.Sys.FRI.CapHeight, Salt: j.Sys.Hiding().Salt}
}

// EvaluatedByShards reports whether the shards evaluate a table's quotient. The conductor evaluates
// those of the tables that are not cut. Unless the plan is even, it also evaluates those whose domain is
// larger than the committed domain.
func (j *Job) EvaluatedByShards(table int) bool {
	return j.Sharded(&j.Round(system.Main).Mats[table]) && (j.Plan.Even || j.Sys.LogExtension(table) == j.Sys.LogCosets())
}

// LogQuotient is the log of the number of points on which a table's quotient is evaluated.
func (j *Job) LogQuotient(table int) int {
	return j.LogHeights[table] + j.Sys.Layout.Tables[table].LogChunks
}

// LogLeaves is the log width of a tree's widest level.
func (j *Job) LogLeaves(id TreeID) int {
	if id.Folding {
		return j.LogCodeword(id.Index + 1)
	}
	return j.Sys.Shape(j.Round(id.Round)).LogMax()
}

// LogCodeword is the log length of the codeword after so many rounds of folding.
func (j *Job) LogCodeword(rounds int) int { return j.logFolded(j.Arities[:rounds]) }

func (j *Job) logFolded(arities []int) int {
	h := j.LogMax()
	for _, a := range arities {
		h -= a
	}
	return h
}

// CutHeights are the log heights of the committed matrices that are cut, ascending.
func (j *Job) CutHeights() (heights []int) {
	for _, m := range j.Round(system.Main).Mats {
		if j.Sharded(&m) {
			heights = append(heights, j.LDELog(&m))
		}
	}
	slices.Sort(heights)
	return slices.Compact(heights)
}

// Among returns those of the first 2^log committed rows of a matrix that a shard has: none of a
// matrix that is not cut.
func (j *Job) Among(m *system.Mat, log, shard int) (from, to int) {
	if !j.Sharded(m) {
		return 0, 0
	}
	rows := 1 << (j.LDELog(m) - j.Plan.LogShards)
	return min(shard*rows, 1<<log), min((shard+1)*rows, 1<<log)
}

// Round returns the commitment of that kind, or nil.
func (j *Job) Round(k system.RoundKind) *system.Round {
	for i := range j.Rounds {
		if j.Rounds[i].Kind == k {
			return &j.Rounds[i]
		}
	}
	return nil
}

// CrownLog is the log width of the crown.
func (j *Job) CrownLog() int { return j.logCrown }

// LDELog is the log height of a committed matrix.
func (j *Job) LDELog(m *system.Mat) int { return m.LogHeight + j.Sys.FRI.LogBlowup }

// Sharded reports whether a matrix is cut into shards; the conductor makes the others
// whole.
func (j *Job) Sharded(m *system.Mat) bool { return j.LDELog(m) > j.logCrown }

// ShardedRound reports whether the tree of a commitment is cut.
func (j *Job) ShardedRound(r *system.Round) bool {
	for i := range r.Mats {
		if j.Sharded(&r.Mats[i]) {
			return true
		}
	}
	return false
}

// LogMax is the log height of the tallest committed matrix.
func (j *Job) LogMax() int {
	m := 0
	for _, h := range j.LogHeights {
		m = max(m, h)
	}
	return m + j.Sys.LogCosets()
}

// rowPoint is the point of a row among 2^log committed rows.
func (j *Job) rowPoint(log, row int) field.Elem {
	f := j.Sys.Ext.Base
	return f.Mul(f.Generator(), f.Exp(f.Root(log), uint64(field.ReverseBits(row, log))))
}

package shard

import (
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
)

// Job describes one proof, and which parts of it are divided. The coordinator and the other participants each derive
// that division from their Job, so they agree on who computes what.
//
// The committed rows are divided into equal ranges, called shards, which can be computed independently. What is too
// small to divide is left to the coordinator, and is called the crown: the narrow top levels of each Merkle tree, and
// the matrices that are no taller than those levels are wide. For example, with 4 shards and a crown of 2^12 nodes:
//
//   - A matrix of 2^20 committed rows is sharded. Each shard hashes 2^18 rows into 2^10 nodes, and the coordinator
//     continues from the resulting level of 2^12 nodes.
//   - A matrix of 2^12 committed rows is not sharded. The coordinator computes all of it.
//
// "Cut" in a name means sharded. Names that begin with Log are base-2 logarithms. A "round" is a commitment in Rounds,
// Round and ShardedRound, and otherwise one of FRI's folding rounds.
type Job struct {
	Sys        *system.System
	Prep       *Preprocessed // nil without preprocessed columns
	Programs   *Programs     // the compiled constraints
	LogHeights []int         // of the traces, by table
	Publics    [][]field.Elem
	Plan       Plan
	Suite      merkle.Suite
	Rounds     []system.Round // the commitments, each of which is a set of matrices under one Merkle tree
	Arities    []int          // the log arity of each FRI folding round
	Folds      fri.Trees      // the parameters of the Merkle trees of FRI's folding rounds
	// Periodic is set by the job's creator if the circuit has periodic columns.
	Periodic air.Periodic
	// Masks is set by the job's creator if the proof is hiding (zero-knowledge).
	Masks mask.Generator
	// Renewal is set with Masks. Whatever reads a trace for the proof must apply its changes.
	Renewal lookup.Renewal
	// Deferred is set by the job's creator if some traces have not been written yet. It is indexed
	// by table, and has nil for a complete trace.
	Deferred []*matrix.Deferred
	// Progress, if set, may be called while a participant does all shards of a commitment or of the quotient.
	// done is the fraction of the shards that are finished, and begun also counts those in progress.
	Progress func(done, begun float64)

	logCrown         int
	shardedFoldCount int // the number of initial folding rounds that the shards compute; the coordinator does the rest
}

// NewJob returns a job. The caller must have checked the heights and the public values.
func NewJob(s *system.System, prep *Preprocessed, programs *Programs, logHeights []int, publics [][]field.Elem, plan Plan) *Job {
	j := &Job{
		Sys: s, Prep: prep, Programs: programs, LogHeights: logHeights, Publics: publics, Plan: plan,
		Suite:    s.Suite(),
		Folds:    s.Folds(),
		Rounds:   s.Rounds(logHeights),
		Arities:  s.Arities(logHeights),
		logCrown: plan.CrownLog(max(s.FRI.CapHeight, s.Protocol().FoldCapHeight)),
	}
	// The shards fold until the codeword is short enough for the coordinator, or until one fold would combine more
	// values than a shard has. For example, if each round halves a codeword of 2^20 values and the coordinator takes
	// over at 2^13, then 4 shards compute 7 rounds.
	for round, logArity := range j.Arities {
		if logLen := j.LogCodeword(round); logLen <= max(plan.LogGather, j.logCrown) || logArity > logLen-plan.LogShards {
			break
		}
		j.shardedFoldCount++
	}
	return j
}

// Shards returns the number of shards.
func (j *Job) Shards() int { return 1 << j.Plan.LogShards }

// Cut reports whether a tree is sharded, which means that the shards compute its levels below the crown.
func (j *Job) Cut(id TreeID) bool {
	if id.Folding {
		return id.Index < j.shardedFoldCount
	}
	// The shards do not compute the preprocessed commitment if the proving key itself has its rows.
	r := j.Round(id.Round)
	return r != nil && !j.keyHoldsRows(r.Kind) && j.ShardedRound(r)
}

// Trees returns the hash suite, the cap height and the salt length of a tree.
func (j *Job) Trees(id TreeID) fri.Trees {
	if id.Folding {
		return j.Folds
	}
	return fri.Trees{Suite: j.Suite, CapHeight: j.Sys.FRI.CapHeight, Salt: j.Sys.Hiding().Salt}
}

// EvaluatedByShards reports whether the shards evaluate a table's quotient. The coordinator evaluates the quotient of a
// table that is not sharded. It also evaluates a quotient whose domain is larger than the committed domain, unless
// Plan.Even is set.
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
		return j.LogCodeword(id.Index + 1) // A leaf holds the values that are folded into one value of the next codeword.
	}
	return j.Sys.Shape(j.Round(id.Round)).LogMax()
}

// LogCodeword is the log length of the codeword after the given number of rounds of folding.
func (j *Job) LogCodeword(rounds int) int { return j.logFolded(j.Arities[:rounds]) }

func (j *Job) logFolded(arities []int) int {
	h := j.LogMax()
	for _, a := range arities {
		h -= a
	}
	return h
}

// CutHeights returns the distinct log heights of the sharded matrices after extension, in ascending order.
func (j *Job) CutHeights() (heights []int) {
	for _, m := range j.Round(system.Main).Mats {
		if j.Sharded(&m) {
			heights = append(heights, j.LDELog(&m))
		}
	}
	slices.Sort(heights)
	return slices.Compact(heights)
}

// Among returns those of a shard's rows that are among the first 2^log committed rows of a matrix, as the range
// [from, to). For example, with 16 committed rows, 4 shards and log = 3, shard 1 has [4, 8), and shard 2 has the empty
// range [8, 8). The range is also empty if the matrix is not sharded.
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

// CrownLog is the log width of the crown's widest level.
func (j *Job) CrownLog() int { return j.logCrown }

// LDELog is the log height of a matrix as it is committed, after its low-degree extension (LDE).
func (j *Job) LDELog(m *system.Mat) int { return m.LogHeight + j.Sys.FRI.LogBlowup }

// Sharded reports whether a matrix is divided into shards. The coordinator computes all rows of the other matrices.
func (j *Job) Sharded(m *system.Mat) bool { return j.LDELog(m) > j.logCrown }

// ShardedRound reports whether a commitment has a sharded matrix.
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

// rowPoint returns the evaluation point g·ω^rev(row) of one of 2^log committed rows. g is the field's generator, ω has
// order 2^log, and rev reverses the bits.
func (j *Job) rowPoint(log, row int) field.Elem {
	f := j.Sys.Ext.Base
	return f.Mul(f.Generator(), f.Exp(f.Root(log), uint64(field.ReverseBits(row, log))))
}

package footprint

import (
	"cmp"
	"slices"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system"
)

// Proof is all that the memory of a proof depends on.
type Proof struct {
	Sys        *system.System
	LogHeights []int
	Workers    int
	// DividedKey says that the preprocessed rows are held in blocks, like all other rows (see package divided).
	DividedKey bool
	// MoreKeyBytes is how much more the key holds than its stored rows and their tree. It is negative for a key that omits rows.
	// Proof.Participant ignores it.
	MoreKeyBytes int64
}

// A worker has a stack with the caches of the allocator. For each column, it has two sums of 64 bits for each
// coefficient of an opened value, or else the registers of a packet of rows.
const stackBytes, columnBytes = 256 << 10, 256

// RegisterBytes is the memory that every footprint has for the registers of all workers, if a matrix has so many columns.
func RegisterBytes(workers, width int) int64 {
	return int64(max(0, workers-2)) * columnBytes * int64(width)
}

// mat stands for so many consecutive matrices of one shape. Only the chunks of a quotient have several copies. A circuit may have
// 65,536 chunks, and a leader evaluates the model over a hundred times for each job, so the model never visits single chunks.
type mat struct {
	system.Mat
	copies int
}

// round is a commitment.
type round struct {
	Kind system.RoundKind
	Mats []mat
}

func roundsOf(s *system.System, logHeights []int) (rounds []round) {
	for _, r := range s.BriefRounds(logHeights) {
		mats := make([]mat, len(r.Mats))
		for i, m := range r.Mats {
			mats[i] = mat{m, s.Copies(r.Kind, m.Table)}
		}
		rounds = append(rounds, round{r.Kind, mats})
	}
	return rounds
}

// times is the size of all copies.
func (m mat) times(bytes int64) int64 { return int64(m.copies) * bytes }

// layout has the sizes of a participant's buffers, in bytes, for a proof with 2^logShards shards.
type layout struct {
	Proof
	rounds                                    []round
	logBlowup, logShards, logBlocks, logCrown int
	stride                                    int // the elements of the base field that an element of the extension takes
}

func (p Proof) layout(logShards int) layout {
	s := p.Sys
	plan := shard.DefaultPlan()
	plan.LogShards = logShards
	l := layout{
		Proof: p, rounds: roundsOf(s, p.LogHeights), stride: field.MaxDegree,
		logBlowup: s.FRI.LogBlowup, logShards: logShards, logBlocks: min(logShards, s.FRI.LogBlowup),
		logCrown: plan.CrownLog(max(s.FRI.CapHeight, s.Protocol().FoldCapHeight)),
	}
	if s.Ext.Wide() {
		l.stride = field.WideDegree
	}
	return l
}

// KeyBytes is the memory of so many blocks of a divided key, if the proof has 2^logShards shards.
func (p Proof) KeyBytes(logShards, blocks int) int64 {
	l := p.layout(logShards)
	return int64(blocks) * sum(l.mats(system.Preprocessed), l.block)
}

// mats lists the matrices of a commitment.
func (l layout) mats(k system.RoundKind) []mat {
	for _, r := range l.rounds {
		if r.Kind == k {
			return r.Mats
		}
	}
	return nil
}

func sum(mats []mat, size func(mat) int64) (bytes int64) {
	for _, m := range mats {
		bytes += m.times(size(m))
	}
	return bytes
}

// bufferBytes is the memory of a matrix with so many elements.
func bufferBytes(elements int) int64 { return memory.Size(field.ElemWords * elements) }

// cut reports whether a matrix is cut into shards.
func (l layout) cut(m mat) bool { return m.LogHeight+l.logBlowup > l.logCrown }

// logCosets is the log of the number of cosets in one block of a matrix.
func (l layout) logCosets(m mat) int {
	if l.cut(m) {
		return l.logBlowup - l.logBlocks
	}
	return l.logBlowup
}

// block is the size of one block of a matrix.
func (l layout) block(m mat) int64 {
	return bufferBytes(m.Width << (m.LogHeight + l.logCosets(m)))
}

// values is the size of the values that a matrix extends.
func (layout) values(m mat) int64 { return bufferBytes(m.Width << m.LogHeight) }

// unmasked is the size of those values before they get their random rows and columns.
func (l layout) unmasked(m mat) int64 {
	return bufferBytes((m.Width - l.Sys.Hiding().RandomCodewords) << (m.LogHeight - l.Sys.LogMasking()))
}

// logLeaves is the log of the width of the tree over some matrices.
func (l layout) logLeaves(mats []mat) (log int) {
	for _, m := range mats {
		log = max(log, m.LogHeight+l.logBlowup)
	}
	return log
}

// subtrees returns the number of a tree's shards, and the size of each.
func (l layout) subtrees(logLeaves int) (count, bytes int64) {
	logShards := min(l.logShards, logLeaves)
	return 1 << logShards, tree.KeptBytes(1 << (logLeaves - logShards))
}

// foldLeaves lists the log widths of FRI's trees.
func (l layout) foldLeaves() (logs []int) {
	log := l.logLeaves(l.mats(system.Main))
	for _, arity := range l.Sys.Arities(l.LogHeights) {
		log -= arity
		logs = append(logs, log)
	}
	return logs
}

// storedKey is the size of what the key has before any proof: the salts, and the values or their whole extension.
func (l layout) storedKey() int64 {
	return sum(l.mats(system.Preprocessed), func(m mat) int64 {
		log := m.LogHeight + l.logBlowup
		if l.DividedKey {
			log = m.LogHeight - l.Sys.LogMasking()
		}
		return bufferBytes(m.Width<<log) + field.WordBytes*l.Sys.PrepSaltElements(m.Table)
	})
}

// elements is the size of 2^log elements of the extension.
func (l layout) elements(log int) int64 { return int64(field.WordBytes*l.stride) << log }

// quotient is the size of the values of all quotients.
func (l layout) quotient() (bytes int64) {
	for i, h := range l.LogHeights {
		bytes += l.elements(h + l.Sys.Layout.Tables[i].LogChunks)
	}
	return bytes
}

// reduced is the size of the reduced openings, which are one codeword for each height.
func (l layout) reduced() (bytes int64) {
	for _, h := range slices.Compact(slices.Sorted(slices.Values(l.LogHeights))) {
		bytes += l.elements(h + l.Sys.LogCosets())
	}
	return bytes
}

// packed is the size of the copy of codewords that is hashed, which lacks the unused coefficients.
func (l layout) packed(codewords int64) int64 {
	if l.Sys.Ext.D == l.stride {
		return 0
	}
	return codewords / int64(l.stride) * int64(l.Sys.Ext.D)
}

// widened lists, by table, the matrices that are extended again because the quotient has more chunks than the blow-up.
func (l layout) widened() [][]mat {
	byTable := make([][]mat, len(l.LogHeights))
	for _, m := range slices.Concat(l.mats(system.Main), l.mats(system.Permutation), l.mats(system.Preprocessed)) {
		if l.Sys.LogExtension(m.Table) > l.Sys.LogCosets() {
			byTable[m.Table] = append(byTable[m.Table], m)
		}
	}
	return byTable
}

// scratch is the mapped memory of one extension. An extension in blocks has none.
func (l layout) scratch(width, log, logCosets int) int64 {
	if ntt.InBlocks(width, log, l.Workers) {
		return 0
	}
	return int64(ntt.ScratchBytes(width, log, logCosets, l.Workers))
}

// extensionScratch is the scratch memory in which a stage extends a matrix to one block. An unmasked chunk of the quotient
// already is one of its committed cosets, so a blow-up of 2 leaves only one coset to compute.
func (l layout) extensionScratch(stage Stage, m mat) int64 {
	if stage == StageCommit && !l.Sys.Hides() && l.logBlowup == 1 && l.Sys.Layout.Tables[m.Table].LogChunks <= 1 {
		return l.scratch(m.Width, m.LogHeight, 0)
	}
	return l.scratch(m.Width, m.LogHeight, l.logCosets(m))
}

// sideBySide is the scratch memory of those of the matrices that are narrow, and are thus extended at the same time.
func (l layout) sideBySide(stage Stage, mats []mat) (bytes int64) {
	type panels struct {
		bytes int64 // of each
		count int
	}
	var all []panels // Each panel has a worker.
	for _, m := range mats {
		if n := ntt.Panels(m.Width); n > 0 && device.SideBySide(m.Width, l.Workers) {
			all = append(all, panels{l.extensionScratch(stage, m) / int64(n), n * m.copies})
		}
	}
	slices.SortFunc(all, func(a, b panels) int { return cmp.Compare(b.bytes, a.bytes) })
	idle := l.Workers
	for _, p := range all {
		busy := min(idle, p.count)
		bytes += int64(busy) * p.bytes
		idle -= busy
	}
	return bytes
}

// extendsCodeword is shard.ExtendsCodeword, which depends only on the number of columns of that height.
func (l layout) extendsCodeword(logHeight int) bool {
	all := system.Mat{LogHeight: logHeight}
	for _, r := range l.rounds {
		for _, m := range r.Mats {
			if m.LogHeight == logHeight {
				all.Width += m.copies * m.Width
			}
		}
	}
	return shard.ExtendsCodeword([]system.Round{{Mats: []system.Mat{all}}}, logHeight, l.Workers)
}

// masking is the scratch memory of the transforms that mask the chunks of a quotient side by side.
func (l layout) masking() (most int64) {
	if !l.Sys.Hides() {
		return 0
	}
	for _, m := range l.mats(system.Quotient) {
		chunks := min(l.Workers, 1<<l.Sys.Layout.Tables[m.Table].LogChunks)
		most = max(most, int64(chunks*ntt.ScratchBytes(m.Width, m.LogHeight-1, 0, 1)))
	}
	return most
}

// thread is what one worker holds in the Go heap.
func (l layout) thread() int64 {
	widest := 0
	for _, r := range l.rounds {
		for _, m := range r.Mats {
			widest = max(widest, m.Width)
		}
	}
	return int64(stackBytes + columnBytes*widest)
}

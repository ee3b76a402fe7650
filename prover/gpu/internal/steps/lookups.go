package steps

import (
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/system"
)

// Terminal implements shard.AcceleratedOf.
func (r *run[T]) Terminal(c *system.Challenges[T], table int) (T, error) {
	r.seen.Challenges = *c
	if r.awaitTerminals(); r.Err != nil {
		r.runChecks()
		return r.x.Zero(), r.Err
	} else if r.unsound[table] {
		clear(r.started) // nobody will ask for these results
		return r.x.Zero(), shard.ErrDenominator
	}
	return *r.terminals[table], nil
}

// awaitTerminals makes the lookup columns of all tables, and waits once for their totals.
func (r *run[T]) awaitTerminals() {
	if r.totalled {
		return
	}
	if r.commitment(system.Permutation); len(r.terminals) > 0 {
		r.wait()
	}
	r.totalled = true
}

// lookups puts a table's lookup columns into the first rows of v, and downloads their total.
func (r *run[T]) lookups(v view, table int) {
	r.commitment(system.Main)
	trace, sound := r.unextended[table], r.newWord(1)
	defer r.Free(trace.buffer, sound)
	mats := []view{trace, v}
	if r.job.Sys.Circuit.Tables[table].PrepWidth > 0 {
		prep := r.preprocessedValues(table)
		defer r.Free(prep.buffer)
		mats = append(mats, prep)
	}
	in := interpreterInput{table, mats, r.periodic(table, 0), oneStripe(0, trace.height)}
	r.interpret(shard.DivisionEvaluation(r.job, table, &r.seen.Challenges), in, func(p programArgs) {
		r.air.fractions(fractionsArgs{programArgs: p, width: v.width, sound: sound})
	})
	flag := r.download(sound, 0, 1)
	r.then(func() { r.unsound[table] = flag[0] == 0 })
	r.terminals[table] = r.runningSum(v, r.job.LogHeights[table])
}

// preprocessedValues returns a new matrix with a table's preprocessed columns on its trace domain. It computes them from
// their extension, which is resident, instead of uploading them for every proof. With hiding, a row of zeros follows each
// row, and committed order puts those in the second half.
func (r *run[T]) preprocessedValues(table int) view {
	f, extension := r.x.Base, r.commitment(system.Preprocessed).byTable[table]
	log := r.job.LogHeights[table] + r.job.Sys.LogMasking()
	v := r.newColumns(1<<log, extension.width)
	r.arrange(v, extension.rows(0, v.height), 0)
	r.extend(v, log, f.Inv(f.Generator()))
	return v.rows(0, 1<<r.job.LogHeights[table])
}

// logRun is the log of the number of rows that one item of a running sum adds up.
const logRun = 6

// runningSum replaces the first element of each of 2^log committed rows by the sum of those before it in the
// trace, and downloads the sum of all. It adds up runs of rows, and takes the running sum of the runs in turn.
func (r *run[T]) runningSum(v view, log int) (total *T) {
	d, logRuns := r.x.D, max(log-logRun, 0)
	sums := byRows(r.alloc(d<<logRuns), 1<<logRuns, d)
	defer r.Free(sums.buffer)
	pass := func(replace bool) {
		r.air.running(runningArgs{items: sums.height, degree: d, m: v, bits: log, sums: sums.buffer, replace: replace})
	}
	if r.wipe(sums); logRuns == 0 {
		pass(true)
		return &r.downloadExt(sums.buffer, 1)[0]
	}
	committed := r.newColumns(sums.height, d)
	defer r.Free(committed.buffer)
	pass(false)
	r.arrange(committed, sums, logRuns)
	total = r.runningSum(committed, logRuns)
	r.arrange(sums, committed, logRuns)
	pass(true)
	return total
}

package gpu

import (
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/matrix"
	"rpp-node/prover/ntt"
	"rpp-node/prover/shard"
	"rpp-node/prover/system"
)

// scratchWords bounds the registers of all rows that are evaluated at once: about a large card's cache.
const scratchWords = 12 << 20

// interpret runs a program over committed rows [from, to) of a table's matrices, in the program's order.
func (r *run) interpret(kernel string, e shard.Evaluation, table int, mats []view, from, to int, more ...any) {
	for len(mats) < 3 { // nothing reads these
		mats = append(mats, mats[0])
	}
	p := e.Program.Flat()
	rows := source.Group * max(1, min(scratchWords/p.Registers, to-from)/source.Group)
	code, scalars, scratch := r.upload(p.Code), r.upload(field.Words(e.Program.Scalars(e.Publics))), r.alloc(rows*p.Registers)
	defer r.free(code, scalars, scratch)
	for ; from < to; from += rows {
		args := []any{code, len(p.Code) / 4, scalars, scratch, p.Registers, mats[0], mats[1], mats[2], from, r.job.LogHeights[table]}
		r.launch(source.AIR.For(r.x), kernel, min(rows, to-from), 1, append(args, more...)...)
	}
}

// evaluate returns a shard's quotient values, by table.
func (r *run) evaluate(at int) map[int][]field.E {
	j, out := r.job, map[int][]field.E{}
	for table, m := range j.Round(system.Main).Mats {
		from, to := j.Among(&m, j.LogQuotient(table), at)
		if from == to {
			continue
		}
		var mats []view
		for _, k := range []system.RoundKind{system.Main, system.Permutation, system.Preprocessed} {
			if v, ok := r.commitment(k).byTable[table]; ok {
				mats = append(mats, v)
			}
		}
		e := j.Constraints(table, &r.seen.Challenges, r.terminals[table])
		coefficients, values := r.upload(field.Words(slices.Concat(e.Coefficients...))), r.alloc((to-from)*r.x.D)
		r.interpret("quotient", e, table, mats, from, to,
			j.Sys.FRI.LogBlowup, r.x.Base.RootInv(m.LogHeight), r.twiddles, coefficients, e.Program.Outputs(), values, from)
		out[table] = r.downloadExt(values, to-from)
		r.free(coefficients, values)
	}
	return out
}

// Terminal implements shard.Accelerated.
func (r *run) Terminal(c *shard.Challenges, table int) (field.E, error) {
	r.seen.Challenges = *c
	if r.commitment(system.Permutation); r.err == nil && r.unsound[table] {
		return field.E{}, shard.ErrDenominator
	}
	return *r.terminals[table], r.err
}

// lookups puts a table's lookup columns into the first rows of v.
func (r *run) lookups(v view, table int) {
	r.commitment(system.Main)
	t, trace := &r.job.Sys.Circuit.Tables[table], r.unextended[table]
	prep, sound := r.newColumns(trace.height, t.PrepWidth), r.upload([]uint32{1})
	defer r.free(trace.buffer, prep.buffer, sound)
	if t.PrepWidth > 0 {
		r.ship(matrix.Matrix{Width: t.PrepWidth, Values: t.Prep}, ntt.Natural, prep)
	}
	r.interpret("fractions", r.job.Fractions(table, &r.seen.Challenges), table, []view{trace, v, prep}, 0, trace.height, v.width, sound)
	r.unsound[table] = r.download(sound, 0, 1)[0] == 0
	r.terminals[table] = new(r.runningSum(v, r.job.LogHeights[table]))
}

// runningSum replaces the first element of each row by the sum of those before it, and returns that of all.
// The device sums runs of rows, the host the runs.
func (r *run) runningSum(v view, log int) (total field.E) {
	pass := func(starts []field.E, replace bool) []field.E {
		b := r.uploadExt(starts...)
		defer r.free(b)
		r.launch(source.AIR.For(r.x), "running", len(starts), r.x.D, v, log, b, replace)
		return r.downloadExt(b, len(starts))
	}
	starts := make([]field.E, 1<<(2*log/3))
	for i, sum := range pass(starts, false) {
		starts[i], total = total, r.x.Add(total, sum)
	}
	pass(starts, true)
	return total
}
